"""What the programs in this directory share: a client of the node at DOCKER_HOST, and objects that are removed again."""

import os
import time
import unittest
import uuid

import docker

IMAGE = os.environ['IMAGE']
PATIENCE = 120


def name():
    return 'played-' + uuid.uuid4().hex[:12]


def at(value, path):
    """The value below a path such as Spec.Raft.SnapshotInterval."""
    for member in path.split('.'):
        value = value[int(member)] if isinstance(value, list) else value[member]
    return value


class ClientTest(unittest.TestCase):

    def setUp(self):
        self.client = docker.from_env(timeout=60)
        self.api = self.client.api
        self.addCleanup(self.client.close)

    def found(self, **words):
        self.api.leave_swarm(force=True)
        node = self.api.init_swarm('127.0.0.1', '127.0.0.1:2377', **words)
        self.addCleanup(self.api.leave_swarm, force=True)
        return node

    def refused(self, status, call, *arguments, **words):
        with self.assertRaises(docker.errors.APIError) as refusal:
            call(*arguments, **words)
        self.assertEqual(refusal.exception.response.status_code, status, refusal.exception)
        return refusal.exception.explanation

    def in_sequence(self, update):
        """The cluster itself may write a version between the reading and the writing of an update."""
        for _ in range(20):
            try:
                return update()
            except docker.errors.APIError as refusal:
                if 'update out of sequence' not in refusal.explanation:
                    raise
        self.fail('always out of sequence')

    def update_object(self, model, update):
        """An object sends the version that it has read last."""
        def afresh():
            model.reload()
            return update()
        return self.in_sequence(afresh)

    def eventually(self, condition):
        end = time.monotonic() + PATIENCE
        while True:
            found = condition()
            if found or time.monotonic() > end:
                self.assertTrue(found)
                return found
            time.sleep(0.2)


class SwarmTest(ClientTest):
    """For tests that can share a cluster."""

    @classmethod
    def setUpClass(cls):
        client = docker.from_env(timeout=60)
        client.api.leave_swarm(force=True)
        client.api.init_swarm('127.0.0.1', '127.0.0.1:2377')
        client.close()

    @classmethod
    def tearDownClass(cls):
        client = docker.from_env(timeout=60)
        client.api.leave_swarm(force=True)
        client.close()

    def network(self, **words):
        network = self.api.create_network(name(), **words)['Id']
        self.addCleanup(self.remove, self.api.remove_network, network)
        return network

    def service(self, container=None, **words):
        """Gives the id; what belongs to the template of the tasks is told by its name."""
        template = {key: words.pop(key) for key in ('resources', 'restart_policy', 'placement', 'log_driver', 'force_update')
                    if key in words}
        if 'template_networks' in words:
            template['networks'] = words.pop('template_networks')
        container = container or docker.types.ContainerSpec(IMAGE, ['sleep', '999'])
        service = self.api.create_service(docker.types.TaskTemplate(container, **template), name=words.pop('name', name()),
                                          **words)['ID']
        self.addCleanup(self.remove, self.api.remove_service, service)
        return service

    @staticmethod
    def remove(call, reference):
        try:
            call(reference)
        except docker.errors.APIError:
            pass  # gone, or still in use by what the next swarm forgets
