lesson:
  ask:
    question: A node loses power. How many replicas run a minute later?
    because: The manager replaces the task on another node.
    answers:
    - {text: Two, when: {at: 90s, service: web, serving: 2}}
    - {text: Three, when: {at: 90s, service: web, serving: 3}}
    steps:
    - {at: 30s, crash: worker1}
steps:
- {at: 1s, run: docker service create --detach --name web --replicas 3 nginx}
until: 2m
