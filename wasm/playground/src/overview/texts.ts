/** The texts about large clusters, their canvas and the table. A first visit does not wait for them. */
import { language } from "../messages";

const en = {
  find: "Find a service",
  findHint: "Name, stack or image",
  found: (count: number, all: number) => `${count} of ${all}`,
  noneFound: "No service matches.",
  markAbout: "Mark its tasks",
  marked: (count: number) => `${count} marked`,
  runsOn: (nodes: string) => `Runs on ${nodes}.`,
  runsNowhere: "Runs on no node.",
  startsOn: (nodes: string) => `Starts on ${nodes}.`,
  lastSeenOn: (nodes: string) => `Last seen on ${nodes}.`,
  waiting: (count: number) => (count === 1 ? "1 task waits for a node." : `${count} tasks wait for a node.`),
  others: (count: number) => `and ${count} more`,

  groupBy: "Group by",
  ungrouped: "nothing",
  role: "node role",
  without: (label: string) => `without ${label}`,

  free: (amounts: string) => `${amounts} free`,
  freeOf: (free: string, all: string) => `${free} of ${all}`,
  freeTitle: "Free:",
  freeAbout: "Resources minus reservations, on nodes that are ready and active. What tasks really use is not counted.",
  most: (amounts: string) => `most on one node: ${amounts}`,
  closed: "takes no tasks",
  notCounted: (count: number) => `without ${count === 1 ? "a node that takes" : `${count} that take`} no tasks`,
  noneOpen: "nothing, no node takes tasks",
  unreserved: "nothing is reserved",
  unknown: "not known without a leader",

  marksLeftOut:
    "Left out at this size: networks, volumes, containers, and which tasks are old, new or refuse requests.",
  updatesLeftOut:
    "Left out at this size: the progress of updates, networks, volumes, containers, and which tasks refuse requests.",
  leftOutAbout: (nodes: number, tasks: number, updates: number) =>
    `Details are left out above ${nodes} nodes or ${tasks} tasks, updates above ${updates} tasks. Ended tasks count.`,

  squares: "a square is a task",
  heat: "the stronger, the more tasks",
  columns: {
    node: "Node",
    role: "Role",
    state: "State",
    availability: "Availability",
    tasks: "Tasks",
    marked: "Marked",
    cpu: "Free CPU",
    memory: "Free memory",
    task: "Task",
    desired: "Wanted",
    client: "Client",
    to: "To",
    ok: "Answered",
    failed: "Failed",
    inAll: "Since the beginning",
    answers: "Answers",
  },
  answeredInAll: (count: number) => `${count} answered`,
};

export const ko: typeof en = {
  find: "서비스 찾기",
  findHint: "이름, 스택, 이미지",
  found: (count, all) => `${all}개 중 ${count}개`,
  noneFound: "일치하는 서비스가 없습니다.",
  markAbout: "이 서비스의 태스크 강조",
  marked: (count) => `${count}개 강조됨`,
  runsOn: (nodes) => `실행 중인 노드: ${nodes}.`,
  runsNowhere: "실행 중인 노드가 없습니다.",
  startsOn: (nodes) => `시작 중인 노드: ${nodes}.`,
  lastSeenOn: (nodes) => `마지막으로 확인된 노드: ${nodes}.`,
  waiting: (count) => `태스크 ${count}개가 노드를 기다립니다.`,
  others: (count) => `외 ${count}개`,

  groupBy: "그룹 기준",
  ungrouped: "없음",
  role: "노드 역할",
  without: (label) => `${label} 레이블 없음`,

  free: (amounts) => `여유 ${amounts}`,
  freeOf: (free, all) => `${all} 중 ${free}`,
  freeTitle: "여유:",
  freeAbout: "ready이고 active인 노드의 자원에서 예약을 뺀 값입니다. 태스크의 실제 사용량은 반영하지 않습니다.",
  most: (amounts) => `한 노드의 최대 여유: ${amounts}`,
  closed: "태스크를 받지 않음",
  notCounted: (count) => `태스크를 받지 않는 ${count}대 제외`,
  noneOpen: "없음, 태스크를 받는 노드가 없습니다",
  unreserved: "예약된 자원 없음",
  unknown: "리더가 없어 알 수 없음",

  marksLeftOut: "규모가 커서 생략함: 네트워크, 볼륨, 컨테이너, 태스크의 이전·신규·요청 거부 표시.",
  updatesLeftOut: "규모가 커서 생략함: 업데이트 진행 상황, 네트워크, 볼륨, 컨테이너, 태스크의 요청 거부 표시.",
  leftOutAbout: (nodes, tasks, updates) =>
    `노드가 ${nodes}개, 또는 태스크가 ${tasks}개를 넘으면 세부 정보를, 태스크가 ${updates}개를 넘으면 업데이트를 생략합니다. 종료된 태스크도 셉니다.`,

  squares: "네모 하나가 태스크 하나",
  heat: "진할수록 태스크가 많음",
  columns: {
    node: "노드",
    role: "역할",
    state: "상태",
    availability: "가용성",
    tasks: "태스크",
    marked: "강조됨",
    cpu: "여유 CPU",
    memory: "여유 메모리",
    task: "태스크",
    desired: "목표 상태",
    client: "클라이언트",
    to: "대상",
    ok: "응답",
    failed: "실패",
    inAll: "처음부터",
    answers: "응답",
  },
  answeredInAll: (count) => `${count}건 응답`,
};

export const texts = language === "ko" ? ko : en;
