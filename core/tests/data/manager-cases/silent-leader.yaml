version: 1
title: A call hangs at a leader without power
cluster: {managers: 3}
steps:
- {at: 5s, crash: manager1}
expect:
- {at: 5s, on: manager2, output_of: docker node ls, contains: DeadlineExceeded}
- {at: 5s, on: manager3, output_of: docker service create -d nginx, contains: DeadlineExceeded}
- {at: 50s, on: manager2, output_of: docker node ls, exit_code: 0}
