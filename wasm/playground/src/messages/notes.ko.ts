/**
 * Notes of steps and reasons of expectations in the scenarios of the project, in Korean, by their English text.
 * A test finds those that are missing.
 */
export const notes: Record<string, string> = {
  "It has power again, and waits for the key.": "전원은 돌아왔지만 키를 기다립니다.",
  "The new key does not fit what this manager wrote last.":
    "새 키는 이 매니저가 마지막으로 저장한 내용에 맞지 않습니다.",
  "It was not told the key in time.": "제때 키를 입력하지 않았습니다.",
  "The old key has not been entered.": "이전 키를 입력하지 않았습니다.",
  "The client says why the update stopped, and ends with code 1.":
    "클라이언트가 업데이트가 멈춘 이유를 알려 주고 종료 코드 1로 끝납니다.",
  "A paused update is not stuck. The next update begins anew, from where things are.":
    "일시 중지된 업데이트가 막힌 것은 아닙니다. 다음 업데이트가 지금 상태에서 새로 시작합니다.",
  "This image does not exist. The client warns that it is not in the registry, and goes on.":
    "없는 이미지입니다. 클라이언트는 레지스트리에 없다고 경고하고 계속합니다.",
  "Two slots were lost, the others were not touched.": "슬롯 둘을 잃었고 나머지는 그대로입니다.",
  "The failed task made the service go back to app:1.": "태스크가 실패해서 서비스가 app:1로 돌아갔습니다.",
  "It came back in time.": "늦지 않게 돌아왔습니다.",
  "Connected nodes renew their certificates in time.": "연결된 노드는 인증서를 제때 갱신합니다.",
  "A page with the nodes and their containers.": "노드와 컨테이너를 보여 주는 페이지입니다.",
  "A service that prints a line every three seconds.": "3초마다 한 줄을 출력하는 서비스입니다.",
  "This goes on until Ctrl-C is pressed.": "Ctrl-C를 누를 때까지 계속됩니다.",
  "Two web servers behind one port.": "포트 하나 뒤에 웹 서버가 둘 있습니다.",
  "The other one answers.": "다른 서버가 응답합니다.",
  "Slot after slot gets the newer image.": "슬롯마다 차례로 새 이미지를 받습니다.",
  "Possible as soon as the manager has missed it.": "매니저가 노드가 없어진 것을 알아채야 할 수 있습니다.",
  "Five tasks of the slot are left, the newest first.": "슬롯에 태스크 다섯 개가 최신 순으로 남아 있습니다.",
  "After two more attempts, the task is not restarted.": "두 번 더 시도한 뒤에는 다시 시도하지 않습니다.",
  "The same name, another disk.": "이름은 같지만 디스크가 다릅니다.",
  "Nothing moves home by itself.": "저절로 돌아오는 것은 없습니다.",
  "This is where the data was.": "데이터는 여기에 있었습니다.",
  "The replacement waits until the old task has stopped.": "이전 태스크가 멈출 때까지 새 태스크가 기다립니다.",
  "Each old task is stopped before its replacement starts.": "이전 태스크가 멈춘 다음 새 태스크가 시작합니다.",
  "Back, and empty.": "돌아왔지만 비어 있습니다.",
  "The two new tasks go to the empty node. The old ones stay where they are.":
    "새 태스크 둘은 빈 노드로 갑니다. 이전 태스크는 그대로 있습니다.",
  "Nothing is moved back to a node that returns.": "돌아온 노드로 태스크를 다시 옮기지 않습니다.",
  "The emptiest node comes first when tasks are made.": "새 태스크는 가장 비어 있는 노드부터 받습니다.",
  "Only the tasks of the drained node were missing, and only for a moment.":
    "드레인된 노드의 태스크만, 그것도 잠깐 동안만 빠져 있었습니다.",
  "The containers are not stopped.": "컨테이너는 멈추지 않습니다.",
  "No engine answers.": "물어볼 엔진이 없습니다.",
  "Counted is what was reported last, so six of four.": "마지막으로 보고된 상태를 세기 때문에 6/4입니다.",
  "As in an update of docker.": "docker를 업데이트할 때와 같습니다.",
  "Its tasks do not come back with it.": "노드가 돌아와도 태스크는 돌아오지 않습니다.",
  "Three of four are a majority.": "넷 중 셋은 과반수입니다.",
  "Two of four are none.": "넷 중 둘은 과반수가 아닙니다.",
  "The lost managers cannot be removed any more.": "잃은 매니저를 이제는 제거할 수 없습니다.",
  "The line returns when the service is written, and the tasks follow step by step.":
    "서비스가 저장되면 명령이 끝나고, 태스크는 한 단계씩 뒤따릅니다.",
  "Questions go to the leader, too, and the answer has to come back.": "질문도 리더에게 가고, 답이 돌아와야 합니다.",
  "The second manager moves to the town of the first.": "두 번째 매니저를 첫 번째와 같은 도시로 옮깁니다.",
  "Whether the third one is there makes no difference now.": "이제 세 번째 매니저가 있든 없든 차이가 없습니다.",
  "A majority is at hand.": "과반수가 가까이 있습니다.",
  "The constraint keeps the tasks off the manager.": "constraint가 매니저에 태스크를 두지 않게 합니다.",
  "Maintenance. The tasks of the drained node are replaced on the other one.":
    "점검입니다. 드레인된 노드의 태스크는 다른 노드에서 교체됩니다.",
  "The node is back, and stays empty. Swarm does not rebalance.":
    "노드가 돌아왔지만 비어 있습니다. Swarm은 태스크를 다시 분산하지 않습니다.",
  "No node has that much memory, so this task waits for ever.":
    "메모리가 그만큼 있는 노드가 없어 이 태스크는 계속 기다립니다.",
  "Drained tasks are replaced where the constraint allows.":
    "드레인된 태스크는 constraint가 허용하는 노드에서 교체됩니다.",
  "No majority, no change.": "과반수가 없으면 변경도 없습니다.",
  "Only a manager knows the swarm.": "스웜의 상태는 매니저만 압니다.",
  "The manager waits 8 s for its connections to the lost ones before it starts again. Then the workers have to find the one manager that is left, and may try the lost ones first.":
    "매니저는 잃은 매니저와의 연결을 8초 동안 기다린 뒤 다시 시작합니다. 그다음 워커는 하나 남은 매니저를 찾아야 하며, 잃은 매니저에게 먼저 연결해 볼 수도 있습니다.",
  "The nodes are still there; two of them are managers no longer.":
    "노드는 그대로 있지만, 그중 둘은 이제 매니저가 아닙니다.",
  "It is no member of raft, so it need not be demoted first.": "raft 멤버가 아니므로 먼저 강등하지 않아도 됩니다.",
  "It still believes in the old swarm. It will learn, and join again.":
    "아직 이전 스웜에 있다고 믿습니다. 곧 알게 되고 다시 참여합니다.",
  "Its node was removed. It has to join as a new one.": "노드가 제거되었으므로 새 노드로 참여해야 합니다.",
  "Tasks run on without managers.": "매니저가 없어도 태스크는 계속 실행됩니다.",
  "One manager is a majority of one.": "매니저 하나는 한 대 중의 과반수입니다.",
  "Its container went with the engine, and was replaced.": "컨테이너가 엔진과 함께 사라져 교체되었습니다.",
  "A new worker. Nothing has to be scaled.": "새 워커입니다. 크기를 조정하지 않아도 됩니다.",
  "Its task is stopped, and not replaced elsewhere.": "태스크가 멈추고, 다른 노드에서 교체되지 않습니다.",
  "Nodes do not depend on each other.": "노드는 서로 영향을 주지 않습니다.",
  "Everything converges.": "모두 수렴합니다.",
  "3/3, of a version that answers no request.": "3/3이지만 아무에게도 응답하지 않는 버전입니다.",
  "An update can only react to what a health check tests.": "업데이트는 확인하는 것에만 반응할 수 있습니다.",
  "With start-first the old task stays until the new one is healthy.":
    "start-first에서는 새 태스크가 healthy가 될 때까지 이전 태스크가 남아 있습니다.",
  "The third replica waits for a node whose port 80 is free.":
    "세 번째 레플리카는 80번 포트가 비어 있는 노드를 기다립니다.",
  "Through the ingress network five replicas on two nodes are no difficulty.":
    "ingress 네트워크로는 노드 둘에 레플리카 다섯도 문제없습니다.",
  "The port belongs to the service web.": "이 포트는 web 서비스의 것입니다.",
  "Nothing will happen here, however long one waits.": "아무리 기다려도 여기서는 아무 일도 없습니다.",
  "The label arrives, and the scheduler looks again at once.": "레이블이 생기면 스케줄러가 바로 다시 확인합니다.",
  "One node satisfies the constraint, so it gets both replicas.":
    "조건에 맞는 노드가 하나뿐이어서 레플리카 둘을 모두 받습니다.",
  "The label goes, and with it the right to have a task of db.": "레이블이 사라지면 db 태스크를 둘 자격도 사라집니다.",
  "A preference is only looked at when a task is placed.": "preference는 태스크를 배치할 때만 봅니다.",
  "The call goes to the lost leader, which never answers. It times out after 20 s.":
    "요청이 잃은 리더에게 전달되지만 응답이 없습니다. 20초 뒤에 시간 초과됩니다.",
  "The new leader knew nothing of the nodes at first, and gave manager1 half a minute.":
    "새 리더는 처음에 노드의 상태를 몰라서 manager1을 30초 동안 기다렸습니다.",
  "The old leader is back, and a follower now.": "이전 리더가 돌아왔고, 이제는 팔로워입니다.",
  "Managers do not have to agree for containers to run.": "컨테이너가 실행되는 데는 매니저의 합의가 필요하지 않습니다.",
  "Nothing moves back by itself.": "저절로 돌아가는 것은 없습니다.",
  "A page of its own for this container.": "이 컨테이너만의 페이지입니다.",
  "The manager has no container, and answers.": "컨테이너가 없는 매니저도 응답합니다.",
  "The other one's turn.": "이번에는 다른 컨테이너 차례입니다.",
  "Also a node whose containers are gone answers, with those of the others.":
    "컨테이너가 없어진 노드도 다른 노드의 컨테이너로 응답합니다.",
  "A drained node is part of the mesh like all others.": "드레인된 노드도 다른 노드와 똑같이 라우팅 메시에 속합니다.",
  "A node that will never come back.": "다시는 돌아오지 않을 노드입니다.",
  "Two nodes have the same name now, so the old one has to be named by its id.":
    "이제 같은 이름의 노드가 둘이어서 이전 노드는 ID로 가리켜야 합니다.",
  "Two of three managers are a majority.": "매니저 셋 중 둘은 과반수입니다.",
  "1/2, and it stays so.": "1/2이고, 계속 그대로입니다.",
  "With `none` nothing is ever replaced.": "`none`이면 아무것도 교체되지 않습니다.",
  "The node is back; the task is not.": "노드는 돌아왔지만 태스크는 돌아오지 않았습니다.",
  "The two others have room for what it had.": "다른 두 노드에 그만큼의 자리가 있습니다.",
  "One node is left, with room for two.": "노드가 하나 남았고, 둘이 들어갈 자리가 있습니다.",
  "As soon as there is room, those that wait are placed.": "자리가 생기면 기다리던 태스크가 바로 배치됩니다.",
  "The command returns when the job is done.": "작업이 끝나면 명령이 끝납니다.",
  "Two run, none of five is completed.": "둘이 실행 중이고, 다섯 중 완료된 것은 없습니다.",
  "Slots of jobs count from 0, and docker shows the first one with the node in its place.":
    "작업의 슬롯은 0부터 세고, docker는 첫 슬롯의 번호 자리에 노드를 표시합니다.",
  "One task on every node.": "노드마다 태스크가 하나씩입니다.",
  "Nothing runs any more. The tasks stay as a record.": "아무것도 실행되지 않습니다. 태스크는 기록으로 남습니다.",
  "One item that fails each time.": "매번 실패하는 항목 하나입니다.",
  "The first try and two more. Then the job stops, without being done.":
    "처음 한 번과 두 번의 재시도입니다. 그다음 작업은 완료되지 않은 채 멈춥니다.",
  "A job is not scaled but run once more, with three items.":
    "작업은 크기를 조정하는 것이 아니라, 항목 셋으로 한 번 더 실행합니다.",
  "Never more than two at once.": "동시에 둘보다 많이 실행되지 않습니다.",
  "A task that ends well is not replaced.": "정상적으로 끝난 태스크는 교체되지 않습니다.",
  "The manager is a node like the others.": "매니저도 다른 노드와 같은 노드입니다.",
  "No command reports that the job will never be done.": "작업이 완료되지 않는다는 것은 아무도 알려 주지 않습니다.",
  "Only the tasks of the last execution count.": "마지막 실행의 태스크만 셉니다.",
  "From now on two of four replicas do not answer.": "이제부터 레플리카 넷 중 둘이 응답하지 않습니다.",
  "The manager does not know yet.": "매니저는 아직 모릅니다.",
  "The old tasks keep the state that was seen last.": "이전 태스크에는 마지막으로 본 상태가 남아 있습니다.",
  "The manager does not know that two of them are gone.": "둘이 없어졌다는 것을 매니저는 모릅니다.",
  "Three heartbeats have to be missing.": "하트비트를 세 번 놓쳐야 합니다.",
  "Tasks on the dead node still count.": "멈춘 노드의 태스크도 아직 셉니다.",
  "Its tasks move to the other worker.": "태스크가 다른 워커로 옮겨 갑니다.",
  "A node that answers cannot be removed, drained or not.": "응답하는 노드는 드레인되었든 아니든 제거할 수 없습니다.",
  "The node says nothing to the manager.": "노드는 떠난다고 매니저에게 알리지 않습니다.",
  "So it looks as if it were there, until its heartbeats have been missing for long enough.":
    "그래서 하트비트가 충분히 오래 오지 않을 때까지 그대로 있는 것처럼 보입니다.",
  "Now it is down, and can be removed.": "이제 down 상태이고, 제거할 수 있습니다.",
  "The old token. The machine tries for ten seconds before it says so.":
    "이전 토큰입니다. 컴퓨터는 10초 동안 시도한 뒤에야 알려 줍니다.",
  "The same machine as before, and a node that was never drained.": "컴퓨터는 같지만, 드레인된 적 없는 새 노드입니다.",
  "The order that many notes give does not work.": "많은 안내서에 나오는 순서로는 되지 않습니다.",
  "Leaving is not announced.": "떠날 때 알리지 않습니다.",
  "It is another node than before.": "이전과는 다른 노드입니다.",
  "What runs is not moved to those who come later.": "실행 중인 태스크는 나중에 온 노드로 옮기지 않습니다.",
  "Not yet missed.": "아직 알아채지 못했습니다.",
  "All four are on worker2, and two more still run on worker1, where clients cannot reach them.":
    "넷 모두 worker2에 있고, 연결되지 않는 worker1에서도 둘이 아직 실행 중입니다.",
  "It was back in time.": "늦지 않게 돌아왔습니다.",
  "Nothing moves back.": "돌아가는 태스크는 없습니다.",
  "Every task is stopped at the same time. For a moment nothing serves.":
    "모든 태스크가 동시에 멈춥니다. 잠깐 동안 아무도 응답하지 않습니다.",
  "A question is answered.": "질문에는 답합니다.",
  "A write waits for a majority that the leader no longer has.": "쓰기는 리더에게 이제 없는 과반수를 기다립니다.",
  "There is one worker, and it gets both.": "워커가 하나뿐이어서 둘 다 받습니다.",
  "Both new tasks go to the other node. The paused one keeps two and gets none.":
    "새 태스크 둘은 다른 노드로 갑니다. 일시 중지된 노드는 둘을 유지하고 새로 받지 않습니다.",
  "The container on the paused node dies. Its slot moves away.":
    "일시 중지된 노드의 컨테이너가 죽고, 슬롯이 다른 노드로 옮겨 갑니다.",
  "A task that fails on a paused node is replaced somewhere else.":
    "일시 중지된 노드에서 실패한 태스크는 다른 노드에서 교체됩니다.",
  "One in each zone, and one on the node that has no zone. Not three in zone a.":
    "존마다 하나, 그리고 존이 없는 노드에 하나입니다. a 존에 셋이 아닙니다.",
  "Now the node in zone a is away.": "이제 a 존의 노드가 없습니다.",
  "A constraint is a rule. There is no node left that satisfies it.":
    "constraint는 규칙입니다. 조건에 맞는 노드가 남아 있지 않습니다.",
  "A preference only decides among the nodes that are there.": "preference는 지금 있는 노드 중에서만 고릅니다.",
  "With three managers one may be lost.": "매니저가 셋이면 하나는 잃어도 됩니다.",
  "Of the two that are left none may go.": "남은 둘은 하나도 강등할 수 없습니다.",
  "The one that is lost may.": "잃은 매니저는 강등할 수 있습니다.",
  "The leader itself.": "리더 자신을 강등합니다.",
  "It is a worker now.": "이제 워커입니다.",
  "Down for long enough, and no member any more.": "충분히 오래 down 상태였고, 이제는 멤버가 아닙니다.",
  "For a while the manager hopes to find a leader.": "한동안 매니저는 리더를 찾으려고 기다립니다.",
  "It has not known one for so long that it says so at once.": "오래전부터 리더가 없어서 바로 답합니다.",
  "No manager is left to replace it.": "교체할 매니저가 없습니다.",
  "The store does not know yet that a container is gone.": "저장소는 컨테이너가 사라진 것을 아직 모릅니다.",
  "The new leader has replaced the container that ended.": "새 리더가 끝난 컨테이너를 교체했습니다.",
  "The fourth one waits, though each node has a free GiB.": "노드마다 1GiB가 비어 있지만 네 번째는 기다립니다.",
  "What is left is enough for smaller ones. The limit of 64 GiB prevents nothing.":
    "남은 메모리에는 더 작은 예약이 들어갑니다. 64GiB 제한은 아무것도 막지 않습니다.",
  "The replica that waits is the first one to go.": "기다리던 레플리카가 가장 먼저 사라집니다.",
  "The command holds its terminal until all three are replaced and stable.":
    "셋이 모두 교체되고 안정될 때까지 명령이 끝나지 않습니다.",
  "One slot is new, the next waits ten seconds.": "한 슬롯이 새 버전이고, 다음 슬롯은 10초를 기다립니다.",
  "The previous spec is put back in the same manner, but without the delay, which belongs to updates.":
    "이전 설정도 같은 방식으로 되돌리지만, delay는 업데이트의 것이라 적용되지 않습니다.",
  "The delay comes after the last slot, too, and then the new tasks are watched a second longer than the delay, because the monitor window was no longer than that.":
    "마지막 슬롯 뒤에도 delay가 있습니다. monitor 시간이 delay보다 길지 않아서 새 태스크를 delay보다 1초 더 지켜봅니다.",
  "A rollback is an update to the previous spec.": "롤백은 이전 설정으로 하는 업데이트입니다.",
  "One at a time, and one less in the meantime.": "한 번에 하나씩이고, 그동안 하나가 모자랍니다.",
  "The old token is good for nothing any more.": "이전 토큰은 이제 쓸 수 없습니다.",
  "The others have long been done.": "다른 노드는 오래전에 끝났습니다.",
  "Certificates are no business of tasks.": "태스크는 인증서와 상관없습니다.",
  "Slots 3, 4 and 5 are new. Nothing that runs is touched.":
    "슬롯 3, 4, 5가 새로 생겼습니다. 실행 중인 태스크는 그대로입니다.",
  "Two nodes have two tasks each; each of them loses one.": "노드 둘에 태스크가 두 개씩 있고, 각각 하나를 잃습니다.",
  "A service without replicas is still a service.": "레플리카가 없어도 서비스는 있습니다.",
  "Tasks that were scaled away are deleted, not kept as history.":
    "줄여서 사라진 태스크는 기록을 남기지 않고 삭제됩니다.",
  "The name is taken.": "이미 쓰이는 이름입니다.",
  "And it is in use.": "게다가 사용 중입니다.",
  "Preparing is where the time goes.": "준비(preparing)하는 데 시간이 걸립니다.",
  "The image is there already.": "이미지가 이미 있습니다.",
  "This node has never seen it.": "이 노드에는 처음 오는 이미지입니다.",
  "Loading is over in no time when the image is there.": "이미지가 있으면 준비가 바로 끝납니다.",
  "The task on worker2 is known to run 800 milliseconds later than the other.":
    "worker2의 태스크가 실행된다는 것은 다른 태스크보다 800밀리초 늦게 알려집니다.",
  "The order has to travel, and so has the answer.": "명령이 가는 데도, 답이 오는 데도 시간이 걸립니다.",
  "A slow node is not a lost one.": "느린 노드는 잃은 노드가 아닙니다.",
  "One a node, so three in zone c.": "노드마다 하나씩이어서 c 존에 셋이 있습니다.",
  "Two a zone, so two on the only node of zone a.": "존마다 둘씩이어서 a 존의 하나뿐인 노드에 둘이 있습니다.",
  "A label is forgotten, on a node that runs nothing.": "아무것도 실행하지 않는 노드의 레이블을 지웁니다.",
  "The zones are equal, not the nodes.": "노드가 아니라 존이 고르게 나뉩니다.",
  "All have found a place, but how many a zone depends on the order of the branches.":
    "모두 자리를 찾았지만, 존마다 몇 개인지는 그룹의 순서에 달려 있습니다.",
  "Four tasks become two again, for the file says two.": "파일에 둘이라고 적혀 있어 태스크 넷이 다시 둘이 됩니다.",
  "The mailer is not in the file any more, and still runs.": "mailer는 이제 파일에 없지만 아직 실행 중입니다.",
  "Nothing of the database changed, so its task is the first one.":
    "데이터베이스는 바뀐 것이 없어 처음 태스크가 그대로 있습니다.",
  "The one is short of a task, the other is not.": "한쪽은 태스크 하나가 모자라고, 다른 쪽은 그렇지 않습니다.",
  "The old task goes when the new one runs.": "새 태스크가 실행되면 이전 태스크가 사라집니다.",
  "It remembers an address that no container has any more.":
    "클라이언트가 기억하는 것은 이제 아무도 쓰지 않는 주소입니다.",
  "Its container moves. Its port stays open.": "컨테이너는 옮겨 가지만 포트는 열려 있습니다.",
  "Half of the requests at first, all of them in the end.": "처음에는 요청의 절반을, 마지막에는 모두를 받습니다.",
  "Only until the load balancer has asked once more.": "로드 밸런서가 다시 확인할 때까지만 그렇습니다.",
  "The nodes that live do not know for seven seconds.": "살아 있는 노드는 7초 동안 모릅니다.",
  "Two are enough for everybody.": "모두에게 둘이면 충분합니다.",
  "Ten requests a second come to a task that does four.": "초당 4건을 처리하는 태스크에 초당 10건이 옵니다.",
  "No task answers between the old one and the new one.": "이전 태스크와 새 태스크 사이에는 아무도 응답하지 않습니다.",
  "The old task goes when the new one answers.": "새 태스크가 응답하면 이전 태스크가 사라집니다.",
  "A client that retries once a second gets an answer in the end.": "1초에 한 번씩 다시 시도하면 결국 응답을 받습니다.",
  "Two are missing at a time, and the others do their work.": "한 번에 둘이 빠지고, 나머지가 그 일을 합니다.",
  "The update is over within forty seconds.": "업데이트가 40초 안에 끝납니다.",
  "A task gets no requests before it has passed its check.":
    "헬스 체크를 통과하지 않은 태스크에는 요청을 보내지 않습니다.",
  "Every new task is in the routing mesh five seconds before it listens.":
    "새 태스크마다 포트를 열기 5초 전부터 라우팅 메시에 들어갑니다.",
  "One slot at a time, five seconds apart.": "슬롯을 하나씩, 5초 간격으로 교체합니다.",
  "Two more slots lose their task, though the update takes one at a time.":
    "업데이트는 한 번에 하나씩이지만 슬롯 둘이 더 태스크를 잃습니다.",
  "For a moment new tasks can only go to worker1.": "잠깐 동안 새 태스크는 worker1로만 갈 수 있습니다.",
  "The first new task is being prepared there.": "첫 번째 새 태스크가 거기서 준비 중입니다.",
  "Nothing has happened for minutes, and nothing will.": "몇 분째 아무 일도 없고, 앞으로도 없습니다.",
  "The update begins anew, with the slots that are left.": "업데이트가 남은 슬롯으로 새로 시작합니다.",
  "The old task on the dead node is still called running.": "멈춘 노드의 이전 태스크가 아직 실행 중으로 표시됩니다.",
  "Nothing runs but the visualizer itself.": "visualizer 말고는 아무것도 실행되지 않습니다.",
  "The drained node has no tasks any more, and still answers for the swarm.":
    "드레인된 노드에는 이제 태스크가 없지만 스웜을 대신해 계속 응답합니다.",
  "Four replicas on two workers, whatever the manager has to spare.":
    "매니저에 자리가 얼마나 있든 워커 둘에 레플리카 넷이 있습니다.",
  "Without a constraint the emptiest node comes first, and that is the manager.":
    "constraint가 없으면 가장 비어 있는 노드가 먼저 받고, 그것이 매니저입니다.",
  "A manager takes tasks unless it is drained or a constraint says otherwise.":
    "매니저도 드레인되거나 constraint가 막지 않으면 태스크를 받습니다.",
  "Two of five are left.": "다섯 중 둘이 남았습니다.",
  "Three of five managers decide.": "매니저 다섯 중 셋이 결정합니다.",
  "No manager decides, and running tasks go on.": "결정할 매니저가 없고, 실행 중인 것은 계속 실행됩니다.",
  "The store is on a disk without power, and knows of nothing.":
    "저장소가 전원이 꺼진 디스크에 있어 아무것도 모릅니다.",
};
