"""Swarms that are founded, changed and left, and their only node."""

import copy
import unittest

import docker
from played import ClientTest, at


class Swarms(ClientTest):

    def test_what_a_swarm_is_founded_with(self):
        spec = self.api.create_swarm_spec
        second = 10**9
        for words, shown in (
                ({}, {'DefaultAddrPool': ['10.0.0.0/8'], 'SubnetSize': 24}),
                ({'default_addr_pool': ['2.0.0.0/16']}, {'DefaultAddrPool': ['2.0.0.0/16'], 'SubnetSize': 24}),
                ({'subnet_size': 26}, {'DefaultAddrPool': ['10.0.0.0/8'], 'SubnetSize': 26}),
                ({'default_addr_pool': ['2.0.0.0/16', '3.0.0.0/16'], 'subnet_size': 28},
                 {'DefaultAddrPool': ['2.0.0.0/16', '3.0.0.0/16'], 'SubnetSize': 28}),
                ({'swarm_spec': spec(snapshot_interval=5000, log_entries_for_slow_followers=1200)},
                 {'Spec.Raft.SnapshotInterval': 5000, 'Spec.Raft.LogEntriesForSlowFollowers': 1200}),
                ({'swarm_spec': spec(node_cert_expiry=7776000 * second, ca_force_rotate=6)},
                 {'Spec.CAConfig.NodeCertExpiry': 7776000 * second, 'Spec.CAConfig.ForceRotate': 6}),
                ({'swarm_spec': {'TaskDefaults': {'LogDriver': {'Name': 'syslog'}}}},
                 {'Spec.TaskDefaults.LogDriver.Name': 'syslog'})):
            with self.subTest(words):
                self.found(**words)
                swarm = self.api.inspect_swarm()
                self.assertEqual({path: at(swarm, path) for path in shown}, shown)

    def test_a_node_is_in_one_swarm(self):
        self.found()
        self.refused(503, self.api.init_swarm, '127.0.0.1', '127.0.0.1:2377')
        token = self.api.inspect_swarm()['JoinTokens']['Manager']
        self.assertIn('This node is already part of a swarm.',
                      self.refused(503, self.client.swarm.join, remote_addrs=['127.0.0.1'], join_token=token))

    def test_leaving(self):
        self.found()
        self.refused(503, self.api.leave_swarm)
        self.assertTrue(self.api.leave_swarm(force=True))
        self.refused(503, self.api.inspect_swarm)
        self.assertTrue(self.api.leave_swarm(force=True))

    def test_keys_that_lock_managers(self):
        self.found(swarm_spec=self.api.create_swarm_spec(autolock_managers=True))
        self.assertIs(at(self.api.inspect_swarm(), 'Spec.EncryptionConfig.AutoLockManagers'), True)
        key = self.api.get_unlock_key()['UnlockKey']
        self.assertTrue(key)
        self.in_sequence(lambda: self.api.update_swarm(
            self.api.inspect_swarm()['Version']['Index'], rotate_manager_unlock_key=True))
        self.assertNotEqual(self.api.get_unlock_key()['UnlockKey'], key)

    def test_an_update_and_a_new_token(self):
        self.found()
        before = self.api.inspect_swarm()
        self.in_sequence(lambda: self.api.update_swarm(self.api.inspect_swarm()['Version']['Index'], self.api.create_swarm_spec(
            snapshot_interval=5000, log_entries_for_slow_followers=1200, node_cert_expiry=7776 * 10**12),
            rotate_worker_token=True))
        after = self.api.inspect_swarm()
        self.assertGreater(after['Version']['Index'], before['Version']['Index'])
        self.assertEqual(at(after, 'Spec.Raft.SnapshotInterval'), 5000)
        self.assertEqual(at(after, 'Spec.Raft.LogEntriesForSlowFollowers'), 1200)
        self.assertEqual(after['JoinTokens']['Manager'], before['JoinTokens']['Manager'])
        self.assertNotEqual(after['JoinTokens']['Worker'], before['JoinTokens']['Worker'])

    def test_the_swarm_as_an_object(self):
        swarm = self.client.swarm
        self.api.leave_swarm(force=True)
        swarm.init(advertise_addr='127.0.0.1', listen_addr='127.0.0.1:2377', snapshot_interval=5000)
        self.assertEqual(at(swarm.attrs, 'Spec.Raft.SnapshotInterval'), 5000)
        self.update_object(swarm, lambda: swarm.update(snapshot_interval=10000))
        swarm.reload()
        self.assertEqual(at(swarm.attrs, 'Spec.Raft.SnapshotInterval'), 10000)
        self.assertTrue(swarm.id)
        self.assertTrue(swarm.leave(force=True))
        self.refused(503, swarm.reload)


class Nodes(ClientTest):

    def test_the_only_node(self):
        node_id = self.found()
        node, = self.api.nodes()
        self.assertEqual(node['ID'], node_id)
        self.assertEqual(node['Spec']['Role'], 'manager')
        self.eventually(lambda: self.api.inspect_node(node_id)['Version'] == self.api.nodes()[0]['Version'])
        self.assertEqual(len(self.api.nodes(filters={'id': node_id})), 1)
        self.assertEqual(self.api.nodes(filters={'role': 'worker'}), [])

        with self.assertRaises(docker.errors.NotFound):
            self.api.remove_node('nobody')
        self.refused(400, self.api.remove_node, node_id)
        self.refused(400, self.api.remove_node, node_id, True)

    def test_labels_come_and_go(self):
        node_id = self.found()
        before = self.api.inspect_node(node_id)['Spec']
        labelled = copy.deepcopy(before)
        labelled['Labels'] = {'new.label': 'new value'}
        for spec in (labelled, before):
            self.in_sequence(lambda: self.api.update_node(node_id, self.api.inspect_node(node_id)['Version']['Index'], spec))
            self.assertEqual(self.api.inspect_node(node_id)['Spec'], spec)

    def test_the_node_as_an_object(self):
        self.found()
        node, = self.client.nodes.list()
        self.assertEqual(self.client.nodes.get(node.id), node)
        self.assertGreater(node.version, 0)
        self.update_object(node, lambda: node.update(
            {'Availability': 'active', 'Name': 'node-name', 'Role': 'manager', 'Labels': {'foo': 'bar'}}))
        node.reload()
        self.assertEqual(node.attrs['Spec']['Labels'], {'foo': 'bar'})


if __name__ == '__main__':
    unittest.main()
