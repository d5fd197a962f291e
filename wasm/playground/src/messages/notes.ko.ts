/**
 * Notes of steps and reasons of expectations in the scenarios of the project, in Korean, by their English text.
 * A test finds those that are missing.
 */
export const notes: Record<string, string> = {
  "manager2 boots and waits for the unlock key.": "전원은 돌아왔지만 키를 기다립니다.",
  "manager3 was down during the rotation, so the new key does not unlock it.":
    "새 키는 이 매니저가 마지막으로 저장한 내용에 맞지 않습니다.",
  "manager2 was not unlocked before its heartbeat timeout expired.": "제때 키를 입력하지 않았습니다.",
  "manager3 needs the old key, which was never entered.": "이전 키를 입력하지 않았습니다.",
  "The CLI waits for the update. If the update stops, it prints why and exits with code 1.":
    "클라이언트는 업데이트를 기다립니다. 업데이트가 멈추면 이유를 알려 주고 종료 코드 1로 끝납니다.",
  "A paused update does not block the next update, which starts from the current tasks.":
    "일시 중지된 업데이트가 막힌 것은 아닙니다. 다음 업데이트가 지금 상태에서 새로 시작합니다.",
  "This image does not exist. The CLI warns that it is not in the registry, and updates the service anyway.":
    "없는 이미지입니다. 클라이언트는 레지스트리에 없다고 경고하고 계속합니다.",
  "The update broke two replicas and left the other two unchanged.": "슬롯 둘을 잃었고 나머지는 그대로입니다.",
  "The failed task triggered a rollback to app:1.": "태스크가 실패해서 서비스가 app:1로 돌아갔습니다.",
  "worker1 came back before its certificate expired.": "늦지 않게 돌아왔습니다.",
  "Connected nodes renew their certificates in time.": "연결된 노드는 인증서를 제때 갱신합니다.",
  "The visualizer is a web page that shows the nodes and their containers.":
    "노드와 컨테이너를 보여 주는 페이지입니다.",
  "This service prints a line every three seconds.": "3초마다 한 줄을 출력하는 서비스입니다.",
  "The command follows the logs until you press Ctrl-C.": "Ctrl-C를 누를 때까지 계속됩니다.",
  "Two nginx replicas share one published port.": "포트 하나 뒤에 웹 서버가 둘 있습니다.",
  "The other replica answers this request.": "다른 서버가 응답합니다.",
  "The update replaced the tasks with the newer image, one at a time.": "슬롯마다 차례로 새 이미지를 받습니다.",
  "The node can be removed once the manager has marked it as down.":
    "매니저가 노드가 없어진 것을 알아채야 할 수 있습니다.",
  "The task history lists the last five tasks of the slot, newest first.":
    "슬롯에 태스크 다섯 개가 최신 순으로 남아 있습니다.",
  "After two more attempts, the task is not restarted.": "두 번 더 시도한 뒤에는 다시 시도하지 않습니다.",
  "worker2 has a volume with the same name, but it is a new, empty one.": "이름은 같지만 디스크가 다릅니다.",
  "worker1 is back, but the database stays on worker2.": "저절로 돌아오는 것은 없습니다.",
  "The original data is still in this volume on worker1.": "데이터는 여기에 있었습니다.",
  "The replacement waits until the old task has stopped.": "이전 태스크가 멈출 때까지 새 태스크가 기다립니다.",
  "Each old task is stopped before its replacement starts.": "이전 태스크가 멈춘 다음 새 태스크가 시작합니다.",
  "worker2 is active again, but runs no tasks.": "돌아왔지만 비어 있습니다.",
  "The two new tasks go to the empty node. The old ones stay where they are.":
    "새 태스크 둘은 빈 노드로 갑니다. 이전 태스크는 그대로 있습니다.",
  "Swarm does not move tasks back to a node that returns.": "돌아온 노드로 태스크를 다시 옮기지 않습니다.",
  "New tasks go to the node with the fewest tasks.": "새 태스크는 가장 비어 있는 노드부터 받습니다.",
  "Only the tasks of the drained node were missing, and only for a moment.":
    "드레인된 노드의 태스크만, 그것도 잠깐 동안만 빠져 있었습니다.",
  "The containers on worker1 keep running.": "컨테이너는 멈추지 않습니다.",
  "The command fails because the engine on worker1 is not running.": "물어볼 엔진이 없습니다.",
  "The manager counts the last reported state of the tasks on worker1, so it shows 6/4.":
    "마지막으로 보고된 상태를 세기 때문에 6/4입니다.",
  "The engine stops cleanly, as it does during a Docker upgrade.": "docker를 업데이트할 때와 같습니다.",
  "worker1 is ready again but gets no tasks back.": "노드가 돌아와도 태스크는 돌아오지 않습니다.",
  "Three of the four managers are up, which is a quorum.": "넷 중 셋은 과반수입니다.",
  "Two of the four managers are up, which is not a quorum.": "넷 중 둘은 과반수가 아닙니다.",
  "Without a quorum, the failed managers cannot be demoted or removed.": "잃은 매니저를 이제는 제거할 수 없습니다.",
  "The command returns once the service is in the Raft store. Creating and assigning its tasks takes more writes.":
    "서비스가 저장되면 명령이 끝나고, 태스크는 한 단계씩 뒤따릅니다.",
  "manager2 forwards reads to the leader too, so this command waits for one round trip.":
    "질문도 리더에게 가고, 답이 돌아와야 합니다.",
  "manager2 moves to the same site as manager1.": "두 번째 매니저를 첫 번째와 같은 도시로 옮깁니다.",
  "manager1 and manager2 form a quorum, so writes do not need manager3.":
    "manager1과 manager2가 과반수이므로 쓰기에 manager3은 필요하지 않습니다.",
  "manager1 and manager2 form a quorum at one site, so writes are fast.": "과반수가 가까이 있습니다.",
  "The constraint keeps the tasks off the manager.": "constraint가 매니저에 태스크를 두지 않게 합니다.",
  "swarm-worker2 is drained for maintenance. Its task is rescheduled to swarm-worker1.":
    "점검입니다. 드레인된 노드의 태스크는 다른 노드에서 교체됩니다.",
  "swarm-worker2 is active again, but gets no tasks. Swarm does not rebalance.":
    "노드가 돌아왔지만 비어 있습니다. Swarm은 태스크를 다시 분산하지 않습니다.",
  "No node has that much memory, so this task stays pending.":
    "메모리가 그만큼 있는 노드가 없어 이 태스크는 계속 기다립니다.",
  "Tasks from a drained node are rescheduled to nodes that satisfy the constraint.":
    "드레인된 태스크는 constraint가 허용하는 노드에서 교체됩니다.",
  "Without a quorum, the service cannot be changed.": "과반수가 없으면 변경도 없습니다.",
  "The command fails on a worker, because only managers have the Raft store.": "스웜의 상태는 매니저만 압니다.",
  "manager3 waits 8 s for its connections to the failed managers before it restarts. The workers then have to find manager3, and may try the failed managers first.":
    "매니저는 잃은 매니저와의 연결을 8초 동안 기다린 뒤 다시 시작합니다. 그다음 워커는 하나 남은 매니저를 찾아야 하며, 잃은 매니저에게 먼저 연결해 볼 수도 있습니다.",
  "All five nodes are still listed, but manager1 and manager2 are no longer managers.":
    "노드는 그대로 있지만, 그중 둘은 이제 매니저가 아닙니다.",
  "manager1 is no longer a Raft member, so it can be removed without being demoted.":
    "raft 멤버가 아니므로 먼저 강등하지 않아도 됩니다.",
  "manager2 boots with its old list of Raft members. It learns of the new cluster and rejoins.":
    "아직 이전 스웜에 있다고 믿습니다. 곧 알게 되고 다시 참여합니다.",
  "manager1 was removed from the node list, so it has to join as a new node.":
    "노드가 제거되었으므로 새 노드로 참여해야 합니다.",
  "Running tasks keep running without a quorum.": "과반수가 없어도 실행 중인 태스크는 계속 실행됩니다.",
  "manager3 is the only manager now, so it has a quorum by itself.": "매니저 하나는 한 대 중의 과반수입니다.",
  "The proxy container stopped when manager3 restarted, and its task was replaced.":
    "컨테이너가 엔진과 함께 사라져 교체되었습니다.",
  "worker3 joins and gets a task without any scaling.": "새 워커입니다. 크기를 조정하지 않아도 됩니다.",
  "The task on worker1 is stopped and not rescheduled.": "태스크가 멈추고, 다른 노드에서 교체되지 않습니다.",
  "Changes to other nodes do not affect the task on worker2.": "노드는 서로 영향을 주지 않습니다.",
  "The update converges without an error.": "모두 수렴합니다.",
  "The service shows 3/3, although this version answers no requests.": "3/3이지만 아무에게도 응답하지 않는 버전입니다.",
  "Without a health check, an update cannot detect a task that runs but is broken.":
    "업데이트는 확인하는 것에만 반응할 수 있습니다.",
  "With start-first the old task stays until the new one is healthy.":
    "start-first에서는 새 태스크가 healthy가 될 때까지 이전 태스크가 남아 있습니다.",
  "The third replica waits for a node whose port 80 is free.":
    "세 번째 레플리카는 80번 포트가 비어 있는 노드를 기다립니다.",
  "In ingress mode, five replicas can share one port on two nodes.":
    "ingress 네트워크로는 노드 둘에 레플리카 다섯도 문제없습니다.",
  "Port 8080 is already published by the service web.": "이 포트는 web 서비스의 것입니다.",
  "The tasks stay pending until a node satisfies the constraint.": "아무리 기다려도 여기서는 아무 일도 없습니다.",
  "worker2 gets the label, and the scheduler assigns the pending tasks at once.":
    "레이블이 생기면 스케줄러가 바로 다시 확인합니다.",
  "One node satisfies the constraint, so it gets both replicas.":
    "조건에 맞는 노드가 하나뿐이어서 레플리카 둘을 모두 받습니다.",
  "Without the label, worker1 no longer satisfies the constraint of db.":
    "레이블이 사라지면 db 태스크를 둘 자격도 사라집니다.",
  "A placement preference applies only when a task is scheduled.": "preference는 태스크를 배치할 때만 봅니다.",
  "manager2 forwards the request to the failed leader, which never answers. It times out after 20 s.":
    "요청이 잃은 리더에게 전달되지만 응답이 없습니다. 20초 뒤에 시간 초과됩니다.",
  "The new leader first marked every node as unknown, and waited about 30 s before marking manager1 as down.":
    "새 리더는 처음에 노드의 상태를 몰라서 manager1을 30초 동안 기다렸습니다.",
  "manager1, the old leader, is back as a follower.": "이전 리더가 돌아왔고, 이제는 팔로워입니다.",
  "Containers keep running while the swarm has no leader.":
    "컨테이너가 실행되는 데는 매니저의 합의가 필요하지 않습니다.",
  "This gives the container on swarm-worker1 its own page.": "이 컨테이너만의 페이지입니다.",
  "The manager runs no container of this service, but forwards the request to one.":
    "컨테이너가 없는 매니저도 응답합니다.",
  "The next request goes to the other container.": "이번에는 다른 컨테이너 차례입니다.",
  "The drained node still accepts requests and forwards them to containers on other nodes.":
    "컨테이너가 없어진 노드도 다른 노드의 컨테이너로 응답합니다.",
  "A drained node stays in the routing mesh.": "드레인된 노드도 다른 노드와 똑같이 라우팅 메시에 속합니다.",
  "The old manager2 node is down and will never come back.": "다시는 돌아오지 않을 노드입니다.",
  "Two nodes are now called manager2, so commands have to refer to the old one by its ID.":
    "이제 같은 이름의 노드가 둘이어서 이전 노드는 ID로 가리켜야 합니다.",
  "Two of the three managers are up, which is a quorum.": "매니저 셋 중 둘은 과반수입니다.",
  "The service `none` shows 1/2 and does not recover.": "1/2이고, 계속 그대로입니다.",
  "With the restart condition `none`, a task is never replaced.": "`none`이면 아무것도 교체되지 않습니다.",
  "worker2 is active again, but the stopped task is still not replaced.":
    "노드는 돌아왔지만 태스크는 돌아오지 않았습니다.",
  "worker2 and worker3 have room for the two tasks from worker1.": "다른 두 노드에 그만큼의 자리가 있습니다.",
  "Only worker3 is left, and it may run only two replicas.": "노드가 하나 남았고, 둘이 들어갈 자리가 있습니다.",
  "The pending tasks are scheduled as soon as worker1 is active again.":
    "자리가 생기면 기다리던 태스크가 바로 배치됩니다.",
  "The command returns when the job is done.": "작업이 끝나면 명령이 끝납니다.",
  "Two tasks are running, and none of the five has completed.": "둘이 실행 중이고, 다섯 중 완료된 것은 없습니다.",
  "Job slots are numbered from 0. For slot 0, docker shows the node ID instead of the number.":
    "작업의 슬롯은 0부터 세고, docker는 첫 슬롯의 번호 자리에 노드를 표시합니다.",
  "A global job runs one task on every node.": "노드마다 태스크가 하나씩입니다.",
  "Both jobs are done. Their completed tasks stay in the task history.":
    "아무것도 실행되지 않습니다. 태스크는 기록으로 남습니다.",
  "This job has one task, which fails on every attempt.": "매번 실패하는 항목 하나입니다.",
  "The first attempt and both retries failed, so the job stays incomplete.":
    "처음 한 번과 두 번의 재시도입니다. 그다음 작업은 완료되지 않은 채 멈춥니다.",
  "Scaling a job runs it again, here with three tasks.":
    "작업은 크기를 조정하는 것이 아니라, 항목 셋으로 한 번 더 실행합니다.",
  "The job runs at most two tasks at once.": "동시에 둘보다 많이 실행되지 않습니다.",
  "A job task that exits with code 0 is not replaced.": "정상적으로 끝난 태스크는 교체되지 않습니다.",
  "A global job also runs on the manager.": "매니저도 다른 노드와 같은 노드입니다.",
  "No docker command reports that the job will never complete.":
    "작업이 완료되지 않는다는 것은 아무도 알려 주지 않습니다.",
  "Only the tasks of the job's latest run are counted.": "마지막 실행의 태스크만 셉니다.",
  "Two of the four replicas stop answering.": "이제부터 레플리카 넷 중 둘이 응답하지 않습니다.",
  "The manager has not detected the failure yet and still shows 4/4.": "매니저는 아직 모릅니다.",
  "The old tasks on worker1 still show their last reported state.":
    "이전 태스크에는 마지막으로 본 상태가 남아 있습니다.",
  "The manager has not yet detected that two tasks are gone.": "둘이 없어졌다는 것을 매니저는 모릅니다.",
  "The heartbeat timeout is three heartbeat periods.": "하트비트를 세 번 놓쳐야 합니다.",
  "The tasks on the failed node are still counted as running.": "멈춘 노드의 태스크도 아직 셉니다.",
  "The tasks on swarm-worker2 are rescheduled to swarm-worker1.": "태스크가 다른 워커로 옮겨 갑니다.",
  "Without --force, a node that is still Ready cannot be removed, even if it is drained.":
    "--force 없이는 Ready 상태인 노드를 드레인되었더라도 제거할 수 없습니다.",
  "The node does not notify the manager that it is leaving.": "노드는 떠난다고 매니저에게 알리지 않습니다.",
  "The manager lists swarm-worker2 as Ready until its heartbeat timeout expires.":
    "그래서 하트비트가 충분히 오래 오지 않을 때까지 그대로 있는 것처럼 보입니다.",
  "swarm-worker2 is now down and can be removed.": "이제 down 상태이고, 제거할 수 있습니다.",
  "The old token is no longer valid. The join fails after retrying for ten seconds.":
    "이전 토큰입니다. 컴퓨터는 10초 동안 시도한 뒤에야 알려 줍니다.",
  "The same machine joins as a new node, so it is no longer drained.":
    "컴퓨터는 같지만, 드레인된 적 없는 새 노드입니다.",
  "Many tutorials remove a node right after draining it, which fails.": "많은 안내서에 나오는 순서로는 되지 않습니다.",
  "A node does not notify the manager when it leaves.": "떠날 때 알리지 않습니다.",
  "The machine joined as a new node, which is active by default.": "이전과는 다른 노드입니다.",
  "Swarm does not move running tasks to nodes that join later.": "실행 중인 태스크는 나중에 온 노드로 옮기지 않습니다.",
  "The partition ends before the heartbeat timeout of worker1 expires.": "아직 알아채지 못했습니다.",
  "All four replicas are on worker2. Two old containers still run on worker1, where clients cannot reach them.":
    "넷 모두 worker2에 있고, 연결되지 않는 worker1에서도 둘이 아직 실행 중입니다.",
  "worker1 reconnected before its heartbeat timeout expired.": "늦지 않게 돌아왔습니다.",
  "All tasks of `reckless` are stopped at the same time, so that service is briefly down.":
    "`reckless`의 모든 태스크가 동시에 멈춰 이 서비스가 잠깐 중단됩니다.",
  "The old leader still answers reads from its own Raft store.": "질문에는 답합니다.",
  "A write waits for a quorum that the old leader no longer has.": "쓰기는 리더에게 이제 없는 과반수를 기다립니다.",
  "worker1 is the only worker, so it gets both replicas.": "워커가 하나뿐이어서 둘 다 받습니다.",
  "Both new tasks go to worker2. The paused worker1 keeps its two tasks.":
    "새 태스크 둘은 다른 노드로 갑니다. 일시 중지된 노드는 둘을 유지하고 새로 받지 않습니다.",
  "A container on the paused node is killed. Its task is rescheduled to worker2.":
    "일시 중지된 노드의 컨테이너가 죽고, 슬롯이 다른 노드로 옮겨 갑니다.",
  "A task that fails on a paused node is replaced somewhere else.":
    "일시 중지된 노드에서 실패한 태스크는 다른 노드에서 교체됩니다.",
  "Zone a, zone b and the unlabelled node get one replica each. The preference does not favour zone a.":
    "존마다 하나, 그리고 존이 없는 노드에 하나입니다. a 존에 셋이 아닙니다.",
  "The only node in zone a is drained.": "이제 a 존의 노드가 없습니다.",
  "A constraint is mandatory, and no available node satisfies it.":
    "constraint는 규칙입니다. 조건에 맞는 노드가 남아 있지 않습니다.",
  "A preference only chooses among the available nodes.": "preference는 지금 있는 노드 중에서만 고릅니다.",
  "With three managers, the swarm tolerates one manager failure.": "매니저가 셋이면 하나는 잃어도 됩니다.",
  "Demoting either of the two reachable managers would lose the quorum.": "남은 둘은 하나도 강등할 수 없습니다.",
  "The failed manager can be demoted.": "잃은 매니저는 강등할 수 있습니다.",
  "The leader demotes itself and transfers leadership to worker1.": "리더 자신을 강등합니다.",
  "manager1 is a worker now, so it cannot list the nodes.": "이제 워커입니다.",
  "manager2 is down and no longer a Raft member, so it can be removed.":
    "충분히 오래 down 상태였고, 이제는 멤버가 아닙니다.",
  "manager3 gets no answer from a leader, and the command times out after 20 s.":
    "manager3이 리더의 응답을 받지 못해 명령이 20초 뒤에 시간 초과됩니다.",
  "manager3 has had no leader for so long that the command fails at once.": "오래전부터 리더가 없어서 바로 답합니다.",
  "The swarm has no leader to replace the killed task.": "종료된 태스크를 교체할 리더가 없습니다.",
  "The Raft store still lists the killed task as running.": "저장소는 컨테이너가 사라진 것을 아직 모릅니다.",
  "The new leader has replaced the killed task.": "새 리더가 끝난 컨테이너를 교체했습니다.",
  "The fourth replica is pending, although each node has 1 GiB unreserved.":
    "노드마다 1GiB가 비어 있지만 네 번째는 기다립니다.",
  "Reservations of 512 MiB fit in the remaining memory. The limit of 64 GiB does not affect scheduling.":
    "남은 메모리에는 더 작은 예약이 들어갑니다. 64GiB 제한은 아무것도 막지 않습니다.",
  "Scaling down removes the pending replica first.": "기다리던 레플리카가 가장 먼저 사라집니다.",
  "The command blocks until all three tasks are replaced and stable.":
    "셋이 모두 교체되고 안정될 때까지 명령이 끝나지 않습니다.",
  "The first task has the new image. The update waits ten seconds before it replaces the next one.":
    "한 슬롯이 새 버전이고, 다음 슬롯은 10초를 기다립니다.",
  "The rollback also replaces one task at a time, but --update-delay does not apply to it.":
    "이전 설정도 같은 방식으로 되돌리지만, delay는 업데이트의 것이라 적용되지 않습니다.",
  "The update also waits for the delay after the last task. It then monitors the new tasks for the delay plus one second, because the monitor period is not longer than the delay.":
    "마지막 슬롯 뒤에도 delay가 있습니다. monitor 시간이 delay보다 길지 않아서 새 태스크를 delay보다 1초 더 지켜봅니다.",
  "A rollback is an update to the previous spec.": "롤백은 이전 설정으로 하는 업데이트입니다.",
  "The update replaces one task at a time, so at most one replica is missing.":
    "한 번에 하나씩이고, 그동안 하나가 모자랍니다.",
  "The rotation changed the join token, and the old token is no longer valid.": "이전 토큰은 이제 쓸 수 없습니다.",
  "The other nodes already have new certificates, so removing worker3 lets the rotation finish.":
    "다른 노드는 오래전에 끝났습니다.",
  "Rotating certificates does not affect running tasks.": "태스크는 인증서와 상관없습니다.",
  "Slots 3, 4 and 5 are new. The running tasks are not affected.":
    "슬롯 3, 4, 5가 새로 생겼습니다. 실행 중인 태스크는 그대로입니다.",
  "worker1 and worker3 have two tasks each, and each loses one.":
    "노드 둘에 태스크가 두 개씩 있고, 각각 하나를 잃습니다.",
  "A service that is scaled to zero replicas still exists.": "레플리카가 없어도 서비스는 있습니다.",
  "Tasks removed by scaling down are deleted and do not stay in the task history.":
    "줄여서 사라진 태스크는 기록을 남기지 않고 삭제됩니다.",
  "A secret named key-1 already exists and cannot be overwritten.": "이미 쓰이는 이름입니다.",
  "key-1 cannot be removed while a service uses it.": "게다가 사용 중입니다.",
  "The tasks stay in the state Preparing while their nodes pull the image.": "준비(preparing)하는 데 시간이 걸립니다.",
  "worker1 and worker2 already have the image.": "이미지가 이미 있습니다.",
  "worker3 has to pull the image first.": "이 노드에는 처음 오는 이미지입니다.",
  "Tasks start quickly on nodes that already have the image.": "이미지가 있으면 준비가 바로 끝납니다.",
  "The manager sees the task on worker2 running 800 ms later than the task on worker1.":
    "worker2의 태스크가 실행된다는 것은 다른 태스크보다 800밀리초 늦게 알려집니다.",
  "The task assignment takes 400 ms to reach worker2, and its status takes 400 ms to come back.":
    "명령이 가는 데도, 답이 오는 데도 시간이 걸립니다.",
  "Heartbeats from worker2 still arrive in time, so the node stays ready.": "느린 노드는 잃은 노드가 아닙니다.",
  "Each worker gets one replica, so zone c has three.": "노드마다 하나씩이어서 c 존에 셋이 있습니다.",
  "Each zone gets two replicas, so the only worker in zone a runs two.":
    "존마다 둘씩이어서 a 존의 하나뿐인 노드에 둘이 있습니다.",
  "The zone label is removed from the drained manager, which runs no tasks.":
    "아무것도 실행하지 않는 노드의 레이블을 지웁니다.",
  "The preference balances replicas across zones, not across nodes.": "노드가 아니라 존이 고르게 나뉩니다.",
  "All six replicas run, but the number in each zone depends on the order in which the scheduler visits the zones.":
    "모두 자리를 찾았지만, 존마다 몇 개인지는 그룹의 순서에 달려 있습니다.",
  "shop_web goes from four replicas back to the two that the file specifies.":
    "파일에 둘이라고 적혀 있어 태스크 넷이 다시 둘이 됩니다.",
  "shop_mailer is no longer in the file, but it still runs.": "mailer는 이제 파일에 없지만 아직 실행 중입니다.",
  "The spec of shop_db did not change, so its original task still runs.":
    "데이터베이스는 바뀐 것이 없어 처음 태스크가 그대로 있습니다.",
  "The service `stopping` shows 1/2, while `starting` still shows 2/2.":
    "한쪽은 태스크 하나가 모자라고, 다른 쪽은 그렇지 않습니다.",
  "The old task is stopped only once the new one is running.": "새 태스크가 실행된 다음에야 이전 태스크가 멈춥니다.",
  "The client has cached the IP of a container that no longer exists.":
    "클라이언트가 기억하는 것은 이제 아무도 쓰지 않는 주소입니다.",
  "The task on worker2 is rescheduled, but the published port stays open on worker2.":
    "컨테이너는 옮겨 가지만 포트는 열려 있습니다.",
  "worker1 answers half of the requests before the drain and all of them afterwards.":
    "처음에는 요청의 절반을, 마지막에는 모두를 받습니다.",
  "Requests time out only until the load balancer's next check.": "로드 밸런서가 다시 확인할 때까지만 그렇습니다.",
  "The other nodes keep forwarding connections to worker3 for about five seconds.":
    "다른 노드는 5초쯤 worker3으로 연결을 계속 전달합니다.",
  "The two fast workers can handle all the requests.": "모두에게 둘이면 충분합니다.",
  "The slow task receives ten requests per second and can handle four.":
    "초당 4건을 처리하는 태스크에 초당 10건이 옵니다.",
  "No task accepts connections after the old one stops and before the new one starts.":
    "이전 태스크와 새 태스크 사이에는 아무도 응답하지 않습니다.",
  "A client that retries once a second gets an answer in the end.": "1초에 한 번씩 다시 시도하면 결국 응답을 받습니다.",
  "Two tasks are unavailable at a time, and the other six handle the load.":
    "한 번에 둘이 빠지고, 나머지가 그 일을 합니다.",
  "The update is over within forty seconds.": "업데이트가 40초 안에 끝납니다.",
  "A task gets no requests until it has passed its health check.":
    "헬스 체크를 통과하지 않은 태스크에는 요청을 보내지 않습니다.",
  "Every new task is in the routing mesh five seconds before it listens.":
    "새 태스크마다 포트를 열기 5초 전부터 라우팅 메시에 들어갑니다.",
  "The update replaces one task at a time, with a delay of five seconds.": "슬롯을 하나씩, 5초 간격으로 교체합니다.",
  "The drain replaces two more tasks at once, although the update parallelism is 1.":
    "업데이트는 한 번에 하나씩이지만 슬롯 둘이 더 태스크를 잃습니다.",
  "While worker2 and worker3 are paused, new tasks can only go to worker1.":
    "잠깐 동안 새 태스크는 worker1로만 갈 수 있습니다.",
  "worker1 fails before the first new task has started on it.": "첫 번째 새 태스크가 거기서 준비 중입니다.",
  "The update has made no progress for minutes, but its state is still `updating`.":
    "업데이트가 몇 분째 진행되지 않지만 상태는 여전히 `updating`입니다.",
  "Adding a label restarts the update, which replaces the remaining tasks.":
    "업데이트가 남은 슬롯으로 새로 시작합니다.",
  "The old task on the failed node is still counted as running.":
    "멈춘 노드의 이전 태스크가 아직 실행 중으로 표시됩니다.",
  "The visualizer is the only task so far.": "visualizer 말고는 아무것도 실행되지 않습니다.",
  "The drained node runs no tasks, but the routing mesh still serves the published port on it.":
    "드레인된 노드에는 이제 태스크가 없지만 스웜을 대신해 계속 응답합니다.",
  "All four replicas go to the two workers, even though the manager is idle.":
    "매니저에 자리가 얼마나 있든 워커 둘에 레플리카 넷이 있습니다.",
  "Without a constraint, the first task goes to the node with the fewest tasks, which is the manager.":
    "constraint가 없으면 가장 비어 있는 노드가 먼저 받고, 그것이 매니저입니다.",
  "A manager runs tasks unless it is drained or a constraint excludes it.":
    "매니저도 드레인되거나 constraint가 막지 않으면 태스크를 받습니다.",
  "Only two of the five managers are left, so the quorum is lost.": "다섯 중 둘이 남았습니다.",
  "Three of the five managers are up, which is a quorum.": "매니저 다섯 중 셋이 결정합니다.",
  "The only manager is down, so its Raft store still lists all six tasks as running.":
    "저장소가 전원이 꺼진 디스크에 있어 아무것도 모릅니다.",
};
