lesson:
  ask:
    question: Where does the replica run?
    answers:
    - {text: On a worker, when: {at: 9s, node: worker1, tasks: 1}}
    - {text: On the manager, when: {at: 9s, node: manager1, tasks: 1}}
steps:
- {at: 1s, run: docker service create --detach --name web nginx}
until: 10s
