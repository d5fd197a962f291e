/** The texts of the drawing of what the managers do. */
import type { ReplicaSlotState } from "../core";
import { language } from "../messages";

const en = {
  wants: (count: number, service: string) => `wants ${count} × ${service}`,
  moreServices: (count: number) => `and ${count} more ${count === 1 ? "service" : "services"}`,
  slots: {
    empty: "empty",
    pending: "without a node",
    starting: "starting",
    running: "reported as running",
  } satisfies Record<ReplicaSlotState, string>,
  silent: "no heartbeat",
  lastHeard: "as last heard",
  unknown: "A new leader lists every node as “unknown” until it hears from it. Running tasks are not affected.",
  vote_request: "vote for me?",
  vote: "✓ vote",
  refusal: "✗ no vote",
  assignment: (tasks: string) => `new ${tasks}`,
  assignments: (count: number) => `${count} new tasks`,
  tally: (votes: number, managers: number) => `${votes} of ${managers} votes`,
  needs: (count: number) => `needs ${count}`,
  majority: "a majority",
  elected: "★ elected",
  ruledOut: "ruled out",
  demands: (constraint: string) => `needs ${constraint}`,
  chosen: "chosen",
  onlyNode: "the only node left",
  had: (count: number, service: string) => `${count} other ${service}`,
  fewest: "the fewest",
  inAll: (count: number) => `${count} in all`,
  failures: "recent failures",
  groupTurn: "its group’s turn",
  otherGroup: "not its group’s turn",
  tie: "a tie",
};

export const ko: typeof en = {
  wants: (count, service) => `목표: ${service} ${count}개`,
  moreServices: (count) => `그 밖에 서비스 ${count}개`,
  slots: { empty: "비어 있음", pending: "노드 없음", starting: "시작 중", running: "실행 중으로 보고됨" },
  silent: "하트비트 없음",
  lastHeard: "마지막 보고 기준",
  unknown:
    "새 리더는 하트비트를 받을 때까지 모든 노드를 “unknown”으로 표시합니다. 실행 중인 태스크에는 영향이 없습니다.",
  vote_request: "투표 요청",
  vote: "✓ 찬성",
  refusal: "✗ 거절",
  assignment: (tasks) => `새 ${tasks}`,
  assignments: (count) => `새 태스크 ${count}개`,
  tally: (votes, managers) => `${managers}표 중 ${votes}표`,
  needs: (count) => `${count}표 필요`,
  majority: "과반수",
  elected: "★ 당선",
  ruledOut: "제외",
  demands: (constraint) => `${constraint} 필요`,
  chosen: "선택",
  onlyNode: "남은 유일한 노드",
  had: (count, service) => `다른 ${service} ${count}개`,
  fewest: "가장 적음",
  inAll: (count) => `전체 ${count}개`,
  failures: "최근 실패",
  groupTurn: "이 그룹 차례",
  otherGroup: "다른 그룹 차례",
  tie: "동점",
};

export const texts = language === "ko" ? ko : en;
