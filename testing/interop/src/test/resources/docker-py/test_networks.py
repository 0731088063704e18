"""Networks of the swarm, and beside them those of the node's Engine."""

import unittest

import docker
from docker.types import IPAMConfig, IPAMPool
from played import IMAGE, SwarmTest, name


class Networks(SwarmTest):

    def test_networks_are_found(self):
        for words, driver, scope in (({}, 'bridge', 'local'), ({'driver': 'overlay'}, 'overlay', 'swarm')):
            with self.subTest(driver):
                own = name()
                network = self.api.create_network(own, **words)['Id']
                self.addCleanup(self.remove, self.api.remove_network, network)
                for found in (self.api.networks(names=[own]), self.api.networks(ids=[network[:8]])):
                    self.assertEqual([one['Id'] for one in found], [network])
                shown = self.eventually(lambda: self.driven(network))
                self.assertEqual((shown['Name'], shown['Driver'], shown['Scope'], shown['IPAM']['Driver']),
                                 (own, driver, scope, 'default'))
                self.api.remove_network(network)
                self.assertNotIn(own, [one['Name'] for one in self.api.networks()])

    def driven(self, network):
        """The network once it has its addresses."""
        shown = self.api.inspect_network(network)
        return shown if shown['Driver'] else None

    def test_a_name_is_looked_for_within_a_scope(self):
        for words, scope, others in (({'scope': 'local'}, 'local', 'global'),
                                     ({'driver': 'overlay', 'scope': 'swarm'}, 'swarm', 'local')):
            own = self.api.inspect_network(self.network(**words))['Name']
            self.assertTrue(self.api.inspect_network(own, scope=scope))
            with self.assertRaises(docker.errors.NotFound):
                self.api.inspect_network(own, scope=others)

    def test_addresses_are_as_asked(self):
        pool = {'Subnet': '172.28.0.0/16', 'IPRange': '172.28.5.0/24', 'Gateway': '172.28.5.254',
                'AuxiliaryAddresses': {'a': '172.28.1.5', 'b': '172.28.1.6'}}
        for driver in ('bridge', 'overlay'):
            with self.subTest(driver):
                network = self.network(driver=driver, ipam=IPAMConfig('default', [IPAMPool(
                    pool['Subnet'], pool['IPRange'], pool['Gateway'], pool['AuxiliaryAddresses'])]))
                self.assertEqual(self.eventually(lambda: self.driven(network))['IPAM']['Config'], [pool])
                self.api.remove_network(network)

    def test_what_else_is_said_of_a_network_is_shown(self):
        for words, member, value in (({'internal': True}, 'Internal', True), ({'labels': {'a': 'b'}}, 'Labels', {'a': 'b'}),
                                     ({'driver': 'overlay', 'attachable': True}, 'Attachable', True)):
            with self.subTest(words):
                self.assertEqual(self.api.inspect_network(self.network(**words))[member], value)

    def test_another_network_for_published_ports(self):
        self.api.remove_network('ingress')
        self.assertTrue(self.api.inspect_network(self.network(driver='overlay', ingress=True))['Ingress'])

    def test_what_is_refused(self):
        self.refused(403, self.api.create_network, name(), driver='host')
        own = self.api.inspect_network(self.network())['Name']
        self.refused(409, self.api.create_network, own, check_duplicate=True)

    def test_a_space_in_a_name(self):
        self.api.create_network('test 01')
        self.assertTrue(self.api.inspect_network('test 01'))
        self.assertIsNone(self.api.remove_network('test 01'))

    def test_what_nothing_uses_is_pruned(self):
        names = [self.api.inspect_network(self.network(**words))['Name'] for words in ({}, {'driver': 'overlay'})]
        self.assertLessEqual(set(names), set(self.api.prune_networks()['NetworksDeleted']))

    def test_containers_come_and_go(self):
        network = self.client.networks.get(self.network())
        container = self.client.containers.create(IMAGE, 'sleep 300')
        self.addCleanup(container.remove, force=True)
        network.connect(container, aliases=['foo'])
        container.start()
        container.reload()
        self.assertIn('foo', container.attrs['NetworkSettings']['Networks'][network.name]['Aliases'])
        self.assertEqual(self.client.networks.get(network.id).containers, [container])
        network.disconnect(container)
        self.assertEqual(self.client.networks.get(network.id).containers, [])


if __name__ == '__main__':
    unittest.main()
