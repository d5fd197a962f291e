title: Two proxies share one spare node
cluster:
  managers: [{name: manager, count: 3, availability: drain}]
  workers:
  - {name: edge1, labels: {public: "yes"}}
  - {name: edge2, labels: {internal: "yes"}}
  - {name: spare, labels: {public: "yes", internal: "yes"}}
steps:
- {at: 1s, run: "docker service create -d --name public --constraint node.labels.public==yes -p mode=host,published=443,target=80 nginx"}
- {at: 2s, run: "docker service create -d --name internal --constraint node.labels.internal==yes -p mode=host,published=443,target=80 nginx"}
expect:
- {always: {from: 10s}, service: internal, serving: 1, tolerate: 30s}
