"""Services with all that can be said of them, and what becomes of it when they are changed."""

import unittest

import docker
from docker import types
from played import IMAGE, SwarmTest, at, name

SECOND = 10**9
CONTAINER = 'TaskTemplate.ContainerSpec.'


class Services(SwarmTest):

    def spec(self, service):
        return self.api.inspect_service(service)['Spec']

    def test_what_is_said_of_a_service_is_shown(self):
        node = self.api.nodes()[0]['ID']
        resources = types.Resources(cpu_limit=4000000, mem_limit=3 << 30, cpu_reservation=3500000, mem_reservation=2 << 30)
        generic = types.Resources(generic_resources={'gpu': 2, 'mpi': 'latest'})
        policy = types.RestartPolicy(types.RestartPolicy.condition_types.ANY, delay=5, max_attempts=5)
        update = types.UpdateConfig(parallelism=10, delay=5, failure_action='rollback', monitor=300000000,
                                    max_failure_ratio=0.4, order='start-first')
        rollback = types.RollbackConfig(parallelism=10, delay=5, failure_action='pause', monitor=300000000,
                                        max_failure_ratio=0.4)
        for words, shown in (
                ({'labels': {'a': 'b'}}, {'Labels': {'a': 'b'}}),
                ({'log_driver': types.DriverConfig('none')}, {'TaskTemplate.LogDriver': {'Name': 'none'}}),
                ({'resources': resources}, {'TaskTemplate.Resources': resources}),
                ({'resources': generic},
                 {'TaskTemplate.Resources.Reservations.GenericResources': generic['Reservations']['GenericResources']}),
                ({'restart_policy': policy}, {'TaskTemplate.RestartPolicy': policy}),
                ({'update_config': update}, {'UpdateConfig': update}),
                ({'rollback_config': rollback},
                 {'RollbackConfig.' + member: value for member, value in rollback.items()}),
                ({'placement': [f'node.id=={node}']}, {'TaskTemplate.Placement': {'Constraints': [f'node.id=={node}']}}),
                ({'placement': types.Placement(platforms=[('x86_64', 'linux')])},
                 {'TaskTemplate.Placement.Platforms': [{'Architecture': 'x86_64', 'OS': 'linux'}]}),
                # No label of nodes: the service is warned of, and keeps it.
                ({'placement': types.Placement(preferences=[('spread', 'com.example.test')])},
                 {'TaskTemplate.Placement.Preferences': [{'Spread': {'SpreadDescriptor': 'com.example.test'}}]}),
                ({'placement': types.Placement(maxreplicas=1)}, {'TaskTemplate.Placement': {'MaxReplicas': 1}}),
                ({'endpoint_spec': types.EndpointSpec(ports={12357: (1990, None, 'host')})},
                 {'EndpointSpec.Ports': [{'PublishedPort': 12357, 'TargetPort': 1990, 'Protocol': 'tcp',
                                          'PublishMode': 'host'}]}),
                ({'mode': 'global'}, {'Mode': {'Global': {}}}),
                ({'mode': types.ServiceMode('replicated', 5)}, {'Mode': {'Replicated': {'Replicas': 5}}})):
            with self.subTest(words):
                spec = self.spec(self.service(**words))
                self.assertEqual({path: at(spec, path) for path in shown}, shown)

    def test_what_is_said_of_its_containers_is_shown(self):
        health = types.Healthcheck(test='true', retries=3, timeout=SECOND, start_period=3 * SECOND, interval=SECOND // 2)
        names = types.DNSConfig(nameservers=['192.0.2.8', '192.0.2.4'], search=['local'], options=['debug'])
        for words, shown in (
                ({'mounts': [types.Mount(target='/test', source='volume')]},
                 {'Mounts.0.Target': '/test', 'Mounts.0.Source': 'volume', 'Mounts.0.Type': 'volume'}),
                ({'env': {'A': 1}}, {'Env': ['A=1']}), ({'tty': True}, {'TTY': True}),
                ({'hosts': {'here': '127.0.0.1', 'there': '192.0.2.8'}}, {'Hosts': ['127.0.0.1 here', '192.0.2.8 there']}),
                ({'hostname': 'a.example.com'}, {'Hostname': 'a.example.com'}),
                ({'groups': ['one', 'two']}, {'Groups': ['one', 'two']}),
                ({'dns_config': names}, {'DNSConfig': names}), ({'healthcheck': health}, {'Healthcheck': health}),
                ({'read_only': True}, {'ReadOnly': True}), ({'stop_signal': 'SIGINT'}, {'StopSignal': 'SIGINT'}),
                ({'privileges': types.Privileges(selinux_disable=True)}, {'Privileges.SELinuxContext.Disable': True}),
                ({'init': True}, {'Init': True}), ({'cap_add': ['CAP_SYSLOG']}, {'CapabilityAdd': ['CAP_SYSLOG']}),
                ({'cap_drop': ['CAP_SYSLOG']}, {'CapabilityDrop': ['CAP_SYSLOG']})):
            with self.subTest(words):
                spec = self.spec(self.service(types.ContainerSpec(IMAGE, ['sleep', '999'], **words)))
                self.assertEqual({path: at(spec, CONTAINER + path) for path in shown}, shown)

    def test_services_are_found(self):
        own = name()
        service = self.service(name=own, labels={'test_label': 'testing'})
        for filters in ({'name': own}, {'label': 'test_label'}, {'id': service}):
            self.assertEqual([found['ID'] for found in self.api.services(filters=filters)], [service])
        self.assertEqual(self.api.inspect_service(own)['ID'], service)
        self.assertNotIn('RollbackConfig', self.spec(service))
        self.assertIn('RollbackConfig', self.api.inspect_service(service, insert_defaults=True)['Spec'])
        self.assertTrue(self.api.remove_service(own))
        self.assertEqual(self.api.services(filters={'name': own}), [])

    def test_networks_are_where_each_version_looks(self):
        one, two = self.network(driver='overlay'), self.network(driver='overlay')
        both = [{'Target': one}, {'Target': two}]
        service = self.service(networks=[one, {'Target': two}])
        self.assertEqual(at(self.spec(service), 'TaskTemplate.Networks'), both)
        older = docker.from_env(version='1.51', timeout=60)
        self.addCleanup(older.close)
        self.assertEqual(older.api.inspect_service(service)['Spec']['Networks'], both)
        attachment = types.NetworkAttachmentConfig(target=one, aliases=['alias'], options={'foo': 'bar'})
        service = self.service(template_networks=[attachment])
        self.assertEqual(at(self.spec(service), 'TaskTemplate.Networks'), [attachment])

    def update(self, service, *arguments, **words):
        return self.in_sequence(lambda: self.api.update_service(
            service, self.api.inspect_service(service)['Version']['Index'], *arguments, fetch_current_spec=True, **words))

    def test_an_update_keeps_what_it_does_not_name(self):
        one, two = self.network(driver='overlay'), self.network(driver='overlay')
        ports = types.EndpointSpec(ports={12357: (1990, 'udp'), 12562: (678,), 53243: 8080})
        service = self.service(types.ContainerSpec(IMAGE, ['sleep', '999'], labels={'c': 'd'}), labels={'a': 'b'},
                               mode=types.ServiceMode('replicated', 2), networks=[one, two], endpoint_spec=ports,
                               update_config=types.UpdateConfig(parallelism=10, delay=5, failure_action='pause'))
        before = self.spec(service)
        self.update(service, labels={'force': 'update'})
        after = self.spec(service)
        self.assertEqual(after['Labels'], {'force': 'update'})
        for path in ('Name', 'Mode', 'EndpointSpec', CONTAINER + 'Labels'):
            self.assertEqual(at(after, path), at(before, path), path)
        # The library sends the usual values with those it was shown.
        self.assertEqual({**after['UpdateConfig'], **before['UpdateConfig']}, after['UpdateConfig'])
        self.assertEqual(at(after, 'TaskTemplate.Networks'), [{'Target': one}, {'Target': two}])
        self.update(service, networks=[two])
        self.assertEqual(at(self.spec(service), 'TaskTemplate.Networks'), [{'Target': two}])

    def test_what_is_taken_away_is_gone(self):
        health = types.Healthcheck(test='true', interval=SECOND)
        service = self.service(types.ContainerSpec(IMAGE, ['sleep', '999'], labels={'c': 'd'}, healthcheck=health),
                               labels={'a': 'b'})
        self.update(service, types.TaskTemplate(types.ContainerSpec(IMAGE, ['sleep', '999'], labels={}, healthcheck={}),
                                                force_update=10), labels={})
        spec = self.spec(service)
        self.assertFalse(spec.get('Labels'))
        self.assertFalse(at(spec, CONTAINER[:-1]).get('Labels'))
        self.assertFalse(at(spec, CONTAINER[:-1]).get('Healthcheck'))
        self.assertEqual(at(spec, 'TaskTemplate.ForceUpdate'), 10)

    def test_the_service_as_an_object(self):
        service = self.client.services.create(IMAGE, 'sleep 300', name=name(), container_labels={'c': 'd'})
        self.addCleanup(self.remove, self.api.remove_service, service.id)
        self.assertIn(service, self.client.services.list())
        self.eventually(lambda: len(service.tasks()) == 1)
        self.update_object(service, lambda: service.scale(2))
        self.eventually(lambda: len(service.tasks()) == 2)
        service.reload()
        version = service.version
        self.assertTrue(self.update_object(service, service.force_update))
        service.reload()
        self.assertGreater(service.version, version)
        self.assertEqual(at(service.attrs['Spec'], CONTAINER + 'Command'), ['sleep', '300'])
        self.assertEqual(at(service.attrs['Spec'], CONTAINER + 'Labels'), {'c': 'd'})
        service.remove()
        self.assertNotIn(service, self.client.services.list())

    def test_output_is_read(self):
        service = self.service(types.ContainerSpec(IMAGE, ['sh', '-c', 'echo hello; exec sleep 999']))
        line = self.eventually(lambda: next(iter(self.api.service_logs(service, stdout=True, is_tty=False)), None))
        self.assertIn(b'hello\n', line)


class Files(SwarmTest):
    """Secrets and configs."""

    def test_what_both_have_in_common(self):
        api = self.api
        for create, inspect, find, remove, names in (
                (api.create_secret, api.inspect_secret, api.secrets, api.remove_secret, 'names'),
                (api.create_config, api.inspect_config, api.configs, api.remove_config, 'name')):
            for data in ('some text', 'いろは', b'\x00\xff'):
                with self.subTest(create.__name__, data=data):
                    own = name()
                    created = create(own, data)
                    shown = inspect(created)
                    self.assertEqual((shown['ID'], shown['Spec']['Name']), (created['ID'], own))
                    self.assertIn('Version', shown)
                    self.assertEqual([found['ID'] for found in find(filters={names: [own]})], [created['ID']])
                    self.assertTrue(remove(created))
                    with self.assertRaises(docker.errors.NotFound):
                        inspect(created)

    def test_a_template(self):
        config = self.api.create_config(name(), 'text', templating={'name': 'golang'})
        self.addCleanup(self.remove, self.api.remove_config, config)
        self.assertEqual(at(self.api.inspect_config(config), 'Spec.Templating.Name'), 'golang')

    def test_containers_have_them(self):
        data = 'いろは'.encode()
        secret, config = self.api.create_secret('own-secret', data), self.api.create_config('own-config', data)
        self.addCleanup(self.remove, self.api.remove_secret, secret)
        self.addCleanup(self.remove, self.api.remove_config, config)
        references = {'secrets': [types.SecretReference(secret, 'own-secret')],
                      'configs': [types.ConfigReference(config, 'own-config')]}
        own = name()
        service = self.service(types.ContainerSpec(IMAGE, ['sleep', '999'], **references), name=own)
        spec = at(self.api.inspect_service(service), 'Spec.' + CONTAINER[:-1])
        self.assertEqual([spec['Secrets'], spec['Configs']], [references['secrets'], references['configs']])
        container = self.eventually(lambda: self.api.containers(filters={'name': own}))[0]
        for path in ('/run/secrets/own-secret', '/own-config'):
            self.assertEqual(self.api.exec_start(self.api.exec_create(container, ['cat', path])), data)


if __name__ == '__main__':
    unittest.main()
