title: A new node takes what did not fit
cluster:
  managers: [{name: manager, count: 3, availability: drain}]
  workers:
  - {name: w1, memory: 4GiB}
  - {name: w2, memory: 4GiB}
  - {name: big, memory: 32GiB, joined: false}
steps:
- {at: 1s, run: docker service create -d --name api --replicas 2 --reserve-memory 3g --update-order start-first --update-parallelism 2 nginx}
expect:
- {always: {from: 10s}, service: api, serving: {at_least: 1}}
# Outages of managers can break the expectation too, by chance.
operations: {only: [join, update, outage w1, outage w2, outage big]}
