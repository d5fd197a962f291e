/** The rule of Swarm behind an event. The narrator says it large, and the event small above it. */
import type { Message } from "../core";
import { language } from "../messages";
import { clausesOf } from "./sentences";

const en = {
  quorum: "A change needs more than half of the managers, but running tasks need none.",
  leader: "Without a leader nothing can be changed, but tasks keep running.",
  majority: "A leader needs the votes of more than half of all managers.",
  campaign: "A manager that hears from no leader asks for votes.",
  heartbeat: "Swarm notices a dead node only by its missing heartbeats.",
  pending: "A task stays pending until a node meets all its needs.",
  paused: "A paused update starts no further batch, and undoes nothing.",
  placement: "The scheduler spreads tasks over the nodes that can take them.",
  replacement: "A task never moves or changes. A new one takes its place.",
  balance: "Running tasks do not move to a node that becomes available.",
};

const ko: typeof en = {
  quorum: "변경에는 매니저 과반수가 필요하지만, 태스크는 매니저 없이도 계속 실행됩니다.",
  leader: "리더가 없으면 아무것도 바꿀 수 없지만 태스크는 계속 실행됩니다.",
  majority: "리더가 되려면 전체 매니저 과반수의 표가 필요합니다.",
  campaign: "리더의 신호를 받지 못한 매니저는 투표를 요청합니다.",
  heartbeat: "스웜은 하트비트가 끊겨야 노드 장애를 알아챕니다.",
  pending: "조건에 맞는 노드가 생길 때까지 태스크는 대기합니다.",
  paused: "일시 중지된 업데이트는 더 진행하지도, 되돌리지도 않습니다.",
  placement: "스케줄러는 조건에 맞는 노드에 태스크를 분산합니다.",
  replacement: "태스크는 옮겨지거나 바뀌지 않습니다. 새 태스크가 대신합니다.",
  balance: "쓸 수 있는 노드가 늘어도 실행 중인 태스크는 옮겨지지 않습니다.",
};

const texts = language === "ko" ? ko : en;

/** Where several things happen at a stop, the earlier rule in this list is the one that is said. */
const RULES: { text: string; events: Message["code"][] }[] = [
  { text: texts.quorum, events: ["narration.quorum_lost"] },
  { text: texts.leader, events: ["narration.leader_lost", "narration.refused"] },
  { text: texts.majority, events: ["narration.voted", "narration.won"] },
  { text: texts.campaign, events: ["narration.campaigned"] },
  { text: texts.heartbeat, events: ["cause.power_lost"] },
  { text: texts.pending, events: ["narration.unplaced"] },
  { text: texts.paused, events: ["narration.update_paused"] },
  { text: texts.placement, events: ["narration.assigned", "narration.assigned_many"] },
  { text: texts.replacement, events: ["narration.replaced"] },
  { text: texts.balance, events: ["narration.activated"] },
];

const eventOf = (clause: Message) => (clause.code === "narration.happened" ? clause.args.event.code : clause.code);

export function ruleBehind(headline: Message): string | undefined {
  const happened = clausesOf(headline).map(eventOf);
  return RULES.find(({ events }) => events.some((event) => happened.includes(event)))?.text;
}
