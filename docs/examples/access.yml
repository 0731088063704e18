# Who may do what (docs/operate/teams.md). As root on a manager: swarmctl access apply docs/examples/access.yml
admins: [erin]
operators: [dave]                 # drain and label nodes
viewers: ["*"]                    # everybody who is known sees all stacks, but not their contents

teams:
  shop:
    # A user, all certificates with the unit shop, and a group of the managers' machines.
    members: [alice, "ou:shop", "group:shop"]
    stacks: [shop, shop-test]
    quota: {cpus: 8, memory: 16G, tasks: 50}
    ports: 8000-8099
    nodes: [node.labels.team==shop]
    allow:
      mounts: [/srv/shop]
      networks: [public]
      secrets: [tls]

  pay:
    members: [bob]
    stacks: [pay]
    ports: [8443]
