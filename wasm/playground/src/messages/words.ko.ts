/**
 * What the core tells, in Korean: a text for every message. Names, lines and docker's own words stay as they
 * are. Particles follow the word before them.
 *
 * The page waits for this file before anything else runs, so it imports no file that needs the texts.
 */
import type { Message, MessageArgs, RetiredMessageCode } from "../core";
import { notes } from "./notes.ko";

type CurrentCode = Exclude<keyof MessageArgs, RetiredMessageCode>;
/** The codes that `explanation.ko.ts` words, which is fetched later. */
export type ExplanationCode = Extract<CurrentCode, `explanation.${string}`>;
/** The codes that `later.ko.ts` words, which is fetched later too. The narrator needs `answer.and`. */
export type LaterCode = Exclude<
  Extract<CurrentCode, `${"answer" | "experiment" | "page" | "tip"}.${string}`>,
  "answer.and"
>;
type OwnCode = Exclude<CurrentCode, ExplanationCode | LaterCode>;
export type Wording<Codes extends CurrentCode> = { [Code in Codes]: (args: MessageArgs[Code]) => string };

/** A length of time as docker writes it: `1m30s`, `250ms`. */
export function duration(ns: number): string {
  if (ns < 1e9) return `${Math.round(ns / 1e6)}ms`;

  const totalSeconds = ns / 1e9;
  const hours = Math.floor(totalSeconds / 3600);
  const minutes = Math.floor((totalSeconds % 3600) / 60);
  const seconds = Number((totalSeconds % 60).toFixed(3));

  if (hours) return `${hours}h${minutes}m${seconds}s`;
  return minutes ? `${minutes}m${seconds}s` : `${seconds}s`;
}

/** Digits that end with a consonant when they are read: 영, 일, 삼, 육, 칠, 팔. */
const CLOSED_DIGITS = "013678";

/** Unicode orders the syllables of Hangul in groups, with one syllable for each final consonant and one for none. */
const HANGUL = { first: 0xac00, last: 0xd7a3, groupSize: 28 };
/** The place of the final ㄹ in such a group. */
const RIEUL = 8;

/** A word with the particle that fits its last sound: `josa("worker1", "이/가")`. */
export function josa(
  word: string,
  particles: "은/는" | "이/가" | "을/를" | "과/와" | "으로/로" | "이라는/라는",
): string {
  const last = word.replace(/[^\p{L}\p{N}]+$/u, "").at(-1) ?? "";
  const code = last.charCodeAt(0);
  const isHangul = code >= HANGUL.first && code <= HANGUL.last;
  const finalConsonant = (code - HANGUL.first) % HANGUL.groupSize;
  const isClosed = isHangul ? finalConsonant > 0 : CLOSED_DIGITS.includes(last) || /[lmnr]/i.test(last);
  const endsWithRieul = isHangul ? finalConsonant === RIEUL : /[l178]/i.test(last);

  const [closed = "", open = ""] = particles.split("/");
  // After ㄹ, the particle is 로.
  if (closed === "으로" && endsWithRieul) return word + open;
  return word + (last !== "" && isClosed ? closed : open);
}

/** So many names are written out; the rest is counted, as in English. */
const NAME_COUNT_MAX = 4;
export const list = (names: string[]) =>
  names.length <= NAME_COUNT_MAX
    ? names.join(", ")
    : `${names.slice(0, NAME_COUNT_MAX - 1).join(", ")} 외 ${names.length - NAME_COUNT_MAX + 1}개`;
/** Names of which any is meant. */
export const anyOf = (names: string[]) =>
  names.length <= NAME_COUNT_MAX
    ? names.join(" 또는 ")
    : `${names.slice(0, NAME_COUNT_MAX - 1).join(", ")} 등 ${names.length}개 중 하나`;
export const code = (line: string) => (line.includes("`") ? line : `\`${line}\``);
const kind = (update: "update" | "rollback") => (update === "update" ? "업데이트" : "롤백");
const FROZEN = "실행 중인 태스크는 계속 실행되지만, 아무것도 변경할 수 없고 끝난 태스크도 교체되지 않습니다";
const TILL_REMOVED = "돌아오거나 스웜에서 제거되어야 합니다 (하루가 지나면 SwarmKit이 태스크를 포기합니다)";

/** What the goals of a lesson are about. */
const OBJECTS: Record<string, string> = {
  label: "레이블",
  variable: "환경 변수",
  secret: "시크릿",
  config: "컨피그",
  network: "네트워크",
};
/** What expectations count of tasks. */
const TASKS: Record<string, string> = {
  running: "실행 중",
  serving: "응답 가능",
  desired: "목표",
  pending: "대기 중",
  tasks: "태스크",
};
/** What expectations count of requests. */
const REQUESTS: Record<string, string> = {
  sent: "전송",
  ok: "응답",
  failed: "실패",
  refused: "거부",
  reset: "도중에 끊김",
  "timed out": "시간 초과",
  retried: "재시도",
};
const counted = (what: string) => TASKS[what] ?? REQUESTS[what] ?? what;
const counter = (what: string) => (what in REQUESTS ? "건" : "개");
const VALUES: Record<string, string> = {
  state: "상태",
  availability: "가용성",
  node: "노드",
  error: "오류",
  is: "출력:",
  "exit code": "종료 코드",
  output: "출력",
  client: "클라이언트",
  role: "역할",
  image: "이미지",
  update: "업데이트",
  mounts: "마운트",
  "reserved CPUs": "예약 CPU",
  "reserved memory": "예약 메모리",
};

/** A text of a scenario: those of the project are translated. */
export const note = (text: string) => notes[text] ?? text;

/** A message in Korean. One with a retired code keeps its English text. */
export function say(message: Message): string {
  const word = ko[message.code as OwnCode] as ((args: Message["args"]) => string) | undefined;
  return word ? word(message.args) : message.text;
}

/** Triggers are noun phrases in a list of causes. The narrator says the common ones as whole sentences. */
const HAPPENED: { [Code in keyof MessageArgs]?: (args: MessageArgs[Code]) => string } = {
  "cause.power_lost": ({ nodes }) => `${list(nodes)}의 전원이 꺼졌습니다`,
  "cause.disk_lost": ({ nodes }) => `${list(nodes)}의 디스크가 손실되었습니다`,
  "cause.engine_killed": ({ nodes }) => `${list(nodes)}의 엔진이 강제 종료되었습니다`,
  "cause.engine_stopped": ({ nodes }) => `${list(nodes)}의 엔진이 중지되었습니다`,
  "cause.frozen": ({ nodes }) => `${list(nodes)}의 엔진이 멈췄습니다`,
  "cause.cut_off": ({ nodes }) => `${list(nodes)}의 네트워크가 끊겼습니다`,
  "cause.left": ({ nodes }) => `${list(nodes)} 노드가 스웜을 떠났습니다`,
  "cause.removed": ({ nodes }) => `${list(nodes)} 노드가 스웜에서 제거되었습니다`,
  "cause.drained": ({ nodes }) => `${list(nodes)} 노드가 드레인되었습니다`,
  "cause.node_paused": ({ nodes }) => `${list(nodes)} 노드가 일시 중지되었습니다`,
  "cause.node_changed": ({ nodes }) => `${list(nodes)}의 레이블이나 역할이 바뀌었습니다`,
  "cause.found_no_manager": ({ nodes }) => `${list(nodes)} 노드가 제때 매니저에 연결하지 못해 다운으로 표시되었습니다`,
  "cause.marked_down": ({ nodes }) => `매니저가 ${list(nodes)} 노드를 다운으로 표시했습니다`,
  "cause.scaled": ({ services }) => `${list(services)}의 레플리카 수가 바뀌었습니다`,
  "cause.killed": ({ tasks }) => `${list(tasks)} 태스크가 강제 종료되었습니다`,
  "cause.unhealthy": ({ tasks }) => `${list(tasks)} 태스크가 unhealthy 판정을 받았습니다`,
  "cause.failed": ({ tasks, error }) => `${list(tasks)} 태스크가 "${error}" 오류로 실패했습니다`,
  "cause.unplaced": ({ tasks, error }) => `스케줄러가 ${list(tasks)} 태스크를 배치하지 못했습니다 ("${error}")`,
};

export const ko: Wording<OwnCode> = {
  "cluster.managers_unreachable": ({ managers, left, total }) =>
    `${josa(list(managers), "은/는")} 연결되지 않습니다. 매니저 ${total}대 중 ${left}대가 과반수이므로 스웜은 계속 동작합니다`,
  "cluster.managers_unreachable_last_majority": ({ managers, left, total }) =>
    `${josa(list(managers), "은/는")} 연결되지 않습니다. 매니저 ${total}대 중 ${left}대가 아직 과반수이지만, 한 대만 더 잃으면 아무것도 변경할 수 없습니다`,
  "cluster.quorum_lost": ({ managers, left, total }) =>
    `${josa(list(managers), "은/는")} 연결되지 않습니다. 매니저 ${total}대 중 ${left}대는 과반수가 아닙니다. ${FROZEN}`,
  "cluster.only_manager_unreachable": ({ manager }) =>
    `하나뿐인 매니저 ${josa(manager, "이/가")} 연결되지 않습니다. ${FROZEN}`,
  "cluster.no_leader": () => `매니저들이 새 리더를 뽑을 때까지 리더가 없습니다. ${FROZEN}`,
  "cluster.node_down": ({ node }) => `${josa(node, "은/는")} down 상태입니다. 태스크는 다른 노드에서 교체됩니다`,
  "cluster.empty_node_down": ({ node }) => `${josa(node, "은/는")} down 상태여서 태스크를 받지 않습니다`,
  "cluster.node_silent": ({ node }) =>
    `${josa(node, "이/가")} 응답하지 않습니다. 매니저는 하트비트를 세 번 놓친 뒤에야 태스크를 교체합니다`,
  "cluster.node_drained": ({ node }) =>
    `${josa(node, "은/는")} 드레인되었습니다. 태스크는 다른 노드에서 교체되고 새 태스크를 받지 않습니다`,
  "cluster.node_paused": ({ node }) =>
    `${josa(node, "은/는")} 일시 중지되었습니다. 태스크는 그대로 두고 새 태스크를 받지 않습니다`,
  "cluster.start_node": ({ line }) => `${code(line)} 명령으로 해당 노드를 다시 켭니다`,
  "cluster.forget_node": ({ line }) =>
    `해당 머신이 스웜을 떠났습니다. ${code(line)} 명령으로 항목을 지우고, 그 머신에서 ${code("docker swarm join")} 명령으로 새 노드를 추가합니다`,
  "cluster.thaw_node": ({ line }) => `${code(line)} 명령으로 엔진을 재개합니다`,
  "cluster.heal_network": ({ line }) => `${code(line)} 명령으로 네트워크를 복구합니다`,
  "cluster.connect_majority": ({ line }) =>
    `매니저의 과반수가 서로 연결되어야 합니다. ${code(line)} 명령으로 네트워크를 복구합니다`,
  "cluster.tasks_stay_away": ({ remedy }) => `${say(remedy)}. 태스크가 저절로 돌아오지는 않습니다`,
  "cluster.keep_majority": ({ total, spare }) =>
    `매니저 ${total}대는 한 번에 ${spare}대까지만 잃어도 견딥니다. 세 영역에 나누어 두고 하나씩 재시작하세요`,
  "cluster.activate_node": ({ line }) => `${code(line)} 명령으로 새 태스크를 받게 합니다`,

  "event.tasks": ({ tasks, what }) => `${list(tasks)} ${say(what)}`,
  "event.created": () => "생성됨",
  "event.created_to_wait": () => "생성됨, 이전 태스크가 멈추기를 기다림",
  "event.deleted": () => "삭제됨",
  "event.may_start": () => "시작 허용됨",
  "event.shut_down": () => "종료 요청됨",
  "event.remove": () => "삭제 요청됨",
  "event.desired": ({ state }) => `목표 상태: ${state}`,
  "event.error": ({ state, error }) => `${state}: ${error}`,
  "event.assigned": ({ node }) => `${node}에 배정됨`,
  "event.running": ({ node }) => `${node}에서 실행 중`,
  "event.ended": ({ state, node }) => `${node}에서 ${state}`,
  "event.state": ({ state }) => state,
  "event.data_blocked": ({ nodes }) => `${nodes}의 오버레이 트래픽이 차단됩니다`,
  "event.swarm_begins": ({ node, swarm }) => `${node}에서 별도의 스웜이 시작됩니다: 스웜 ${swarm}`,
  "event.swarm_changed": ({ node, swarm }) => `${josa(node, "이/가")} 스웜 ${swarm}의 매니저에 연결합니다`,
  "event.swarm_followed": ({ swarm }) => `이제부터 보고서와 기대 조건은 스웜 ${swarm} 기준입니다`,
  "event.in_swarm": ({ swarm, what }) => `스웜 ${swarm}: ${say(what)}`,
  "event.folded": ({ lines, from_ns }) => `${duration(from_ns)} 이후의 ${lines}줄을 접었습니다:`,
  "event.repeated": ({ what, count }) => `  ${say(what)} (${count}회)`,
  "event.requests_failed": ({ client }) => `${client}: 요청이 실패한 구간`,
  "event.nodes": ({ nodes, state }) => `노드 ${list(nodes)}: ${state}`,
  "event.nodes_because": ({ nodes, state, reason }) => `노드 ${list(nodes)}: ${state} (${reason})`,
  "event.node_joined": ({ node }) => `노드 ${josa(node, "이/가")} 참여했습니다`,
  "event.node_removed": ({ node }) => `노드 ${josa(node, "이/가")} 제거되었습니다`,
  "event.node_availability": ({ node, availability }) => `노드 ${node}의 가용성: ${availability}`,
  "event.node_labels": ({ node, labels }) => `노드 ${node}의 레이블: ${labels}`,
  "event.manager_campaigns": ({ manager, term }) =>
    `매니저 ${josa(manager, "이/가")} 임기 ${term}의 리더 선거에 나섭니다`,
  "event.manager_leads": ({ manager, term }) => `매니저 ${josa(manager, "이/가")} 임기 ${term}의 리더가 되었습니다`,
  "event.manager_steps_down": ({ manager }) => `매니저 ${josa(manager, "은/는")} 더 이상 리더가 아닙니다`,
  "event.replicas": ({ count }) => `레플리카 ${count}개`,
  "event.mode": ({ mode }) => mode,
  "event.service_created": ({ service, mode }) => `서비스 ${service} 생성됨 (${say(mode)})`,
  "event.service_scaled": ({ service, mode }) => `서비스 ${service} 크기 변경: ${say(mode)}`,
  "event.service_updated": ({ service }) => `서비스 ${service} 변경됨`,
  "event.job_updated": ({ service }) => `서비스 ${service} 변경됨: 작업을 처음부터 다시 합니다`,
  "event.service_removed": ({ service }) => `서비스 ${service} 삭제됨`,
  "event.update_begins": ({ service }) => `${service} 업데이트 시작`,
  "event.update_completed": ({ service }) => `${service} 업데이트 완료`,
  "event.rollback_completed": ({ service }) => `${service} 롤백 완료`,
  "event.update_stopped": ({ service, reason }) => `${service}: ${reason}`,
  "event.volume_requested": ({ volume }) => `볼륨 ${volume} 요청됨`,
  "event.volume_created": ({ volume, driver }) => `볼륨 ${josa(volume, "이/가")} ${driver}에서 생성됨`,
  "event.volume_removed": ({ volume }) => `볼륨 ${volume} 삭제됨`,
  "event.volume_availability": ({ volume, availability }) => `볼륨 ${volume}의 가용성: ${availability}`,

  "fault.image_pushed": ({ image }) => `${image}의 새 빌드가 푸시됩니다`,
  "fault.registry_stopped": ({ host }) => `${host} 레지스트리가 멈춰 연결을 거부합니다`,
  "fault.registries_stopped": () => "모든 레지스트리가 멈춰 연결을 거부합니다",
  "fault.registry_stopped_already": ({ registries }) => `\`stop-registry ${registries}\`로 멈출 레지스트리가 없습니다`,
  "fault.registry_started": ({ host }) => `${host} 레지스트리가 다시 응답합니다`,
  "fault.registries_started": () => "모든 레지스트리가 다시 응답합니다",
  "fault.registry_not_stopped": ({ registries }) => `\`start-registry ${registries}\`로 시작할 레지스트리가 없습니다`,
  "fault.power_lost": ({ node }) => `${node}의 전원이 끊겼습니다`,
  "fault.no_power": ({ node }) => `${josa(node, "은/는")} 이미 전원이 꺼져 있습니다`,
  "fault.unknown_node": ({ node }) => `${josa(node, "은/는")} 스웜의 노드가 아니어서 끌 수 없습니다`,
  "fault.power_restored": ({ node }) => `${node}의 전원이 돌아와 부팅합니다`,
  "fault.not_crashed": ({ node }) => `${josa(node, "은/는")} 멈춘 적이 없어 복구할 것이 없습니다`,
  "fault.engine_killed": ({ node }) => `${node}의 엔진이 강제 종료되었습니다. 컨테이너는 계속 실행됩니다`,
  "fault.engine_stopped": ({ node }) => `${node}의 엔진이 컨테이너와 함께 멈췄습니다`,
  "fault.no_engine_to_end": ({ node }) => `${node}에 종료할 엔진이 없습니다`,
  "fault.engine_started": ({ node }) => `${node}의 엔진이 다시 시작되었습니다`,
  "fault.engine_frozen": ({ node }) => `${node}의 엔진이 응답하지 않습니다`,
  "fault.no_engine_to_freeze": ({ node }) => `${node}에 멈출 엔진이 없습니다`,
  "fault.engine_resumed": ({ node }) => `${node}의 엔진이 재개되었습니다`,
  "fault.not_frozen": ({ node }) => `${node}의 엔진은 멈춰 있지 않습니다`,
  "fault.container_killed": ({ task }) => `${task}의 프로세스가 강제 종료되었습니다`,
  "fault.no_container": ({ task }) => `${task}의 상태가 Running이 아니어서 종료할 것이 없습니다`,
  "fault.check_fails": ({ task }) => `이제부터 ${task}의 헬스 체크가 실패합니다`,
  "fault.not_healthy": ({ task }) => `${task}에는 통과 중인 헬스 체크가 없습니다`,
  "fault.gossip_blocked": ({ nodes }) => `${nodes}의 gossip이 차단됩니다`,
  "fault.calls": ({ service, upstreams }) => `${josa(service, "이/가")} 요청마다 호출합니다: ${list(upstreams)}`,
  "fault.agent_stalled": ({ node }) => `${node}의 에이전트가 멈춥니다`,
  "fault.cut_off": ({ nodes }) => `${josa(nodes, "이/가")} 다른 모든 노드와 분리되었습니다`,
  "fault.muted": ({ nodes }) => `${josa(nodes, "이/가")} 보내는 메시지가 다른 노드에 도착하지 않습니다`,
  "fault.network_healed": () => "네트워크가 복구되었습니다",
  "fault.network_whole": () => "네트워크가 정상이어서 복구할 것이 없습니다",
  "fault.slow_link": ({ node, other, latency_ns }) =>
    `${josa(node, "과/와")} ${other} 사이의 메시지가 ${duration(latency_ns)} 걸립니다`,
  "fault.usual_link": ({ node, other }) => `${josa(node, "과/와")} ${other} 사이의 연결이 평소 속도로 돌아왔습니다`,
  "fault.no_link": ({ node, other }) => `${node}, ${other} 중에 없는 컴퓨터가 있습니다`,
  "fault.disk_lost": ({ machine }) => `${josa(machine, "이/가")} 디스크를 잃고 빈 디스크로 다시 시작합니다`,
  "fault.engine_config_invalid": ({ machine, why }) =>
    `/etc/docker/daemon.json이 잘못되어 ${machine}의 엔진이 시작되지 않습니다: ${why}`,
  "fault.engine_config_unknown": ({ machine, keys }) =>
    `${machine}의 엔진이 /etc/docker/daemon.json의 시뮬레이션되지 않는 설정 없이 시작됩니다: ${keys}`,
  "fault.swarm_state_gone": ({ machine }) =>
    `${machine}의 엔진이 스웜 상태 없이 시작되어 어느 스웜에도 속하지 않습니다`,
  "fault.swarm_state_restored": ({ machine }) => `${machine}의 엔진이 백업의 스웜 상태로 시작됩니다`,
  "fault.swarm_state_damaged": ({ machine }) =>
    `${machine}: 손상된 /var/lib/docker/swarm으로 시작하는 것은 시뮬레이션하지 않습니다. 전부 복원하거나 지우세요`,
  "fault.swarm_state_foreign": ({ machine, owner }) =>
    `${machine}: ${owner}의 백업으로 시작하는 것은 시뮬레이션하지 않습니다. 백업에 그 주소가 들어 있으니 ${owner}에서 복원하세요`,
  "fault.swarm_state_outdated": ({ machine, manager }) =>
    `${machine}: 매니저 ${manager} 실행 중에 백업으로 시작하는 것은 시뮬레이션하지 않습니다. 다른 매니저를 멈추거나 /var/lib/docker/swarm을 지우고 다시 참여하세요`,
  "fault.disk_empty": ({ machine }) => `${machine}의 디스크가 비어 있고 어느 스웜에도 속하지 않습니다`,
  "fault.unknown_machine": ({ machine }) => `${josa(machine, "이라는/라는")} 컴퓨터가 없습니다`,
  "fault.joined_already": ({ machine }) => `${josa(machine, "은/는")} 이미 스웜에 속해 있습니다`,
  "fault.no_leader_to_strike": () => "리더가 없어서 이 단계는 아무 일도 하지 않습니다",
  "fault.no_node_matches": ({ nodes }) => `지금은 ${nodes}에 해당하는 노드가 없습니다`,
  "fault.nothing_struck": ({ nodes }) => `앞선 이벤트에서 ${nodes} 이름을 쓴 적이 없어 복구할 대상이 없습니다`,
  "fault.no_manager": ({ line }) => `\`${line}\` 명령을 실행할 매니저가 없습니다`,
  "fault.no_leader_to_join": ({ machine }) => `리더가 없어 ${josa(machine, "이/가")} 참여할 수 없습니다`,
  "fault.no_swarm_to_join": ({ machine }) => `${josa(machine, "이/가")} 참여할 스웜이 없습니다`,
  "fault.no_line_waits": ({ node }) => `${node}에서 기다리는 명령이 없어 중단할 것이 없습니다`,
  "fault.volume_left_behind": ({ task, volume, new: here, old }) =>
    `${josa(task, "이/가")} ${here}에서 빈 볼륨 ${josa(volume, "을/를")} 만났습니다. 데이터는 ${old}에 있습니다`,
  "fault.over_work": ({ steps }) => `실행이 작업량 한도(${steps}단계)를 넘었습니다`,
  "fault.over_memory": ({ mebibytes }) => `실행이 메모리 한도(${mebibytes} MiB)를 넘었습니다`,
  "fault.certificate_ended": ({ node }) => `떠나 있는 동안 ${node}의 인증서가 만료되었습니다`,

  "expect.fails": ({ claim, seen }) => `${say(claim)} (실제: ${say(seen)})`,
  "expect.fails_though": ({ claim, seen, why }) => `${say(claim)} (실제: ${say(seen)})\n${note(why)}`,
  "expect.seen": ({ values }) => values.map(say).join(", "),
  "expect.no_service": ({ name }) => `서비스 ${josa(name, "이/가")} 없습니다`,
  "expect.no_node": ({ name }) => `노드 ${josa(name, "이/가")} 없습니다`,
  "expect.no_task": ({ name }) => `태스크 ${josa(name, "이/가")} 없습니다`,
  "expect.nothing": ({ what }) => `${VALUES[what] ?? what} 없음`,
  "expect.claim": ({ subject, parts }) => `${say(subject)}: ${parts.map(say).join(", ")}`,
  "expect.subject": ({ name }) => name,
  "expect.on_node": ({ service, node }) => `${node}의 ${service}`,
  "expect.per": ({ service, group }) => `${group}별 ${service}`,
  "expect.together_with": ({ service }) => `${service} 태스크와 같은 곳`,
  "expect.apart_from": ({ service }) => `${service} 태스크와 다른 곳`,
  "expect.no_label": ({ name }) => `${name} 레이블이 있는 노드가 없습니다`,
  "expect.no_service_matches": ({ selector }) => `${selector}에 해당하는 서비스가 없습니다`,
  "expect.no_node_matches": ({ selector }) => `${selector}에 해당하는 노드가 없습니다`,
  "expect.per_on": ({ service, nodes, group }) => `${nodes}의 ${group}별 ${service}`,
  "expect.in_total": ({ subject }) => `${say(subject)} 합계`,
  "expect.each_service": ({ subject }) => `${say(subject)}의 각 서비스`,
  "expect.of_service": ({ service, seen }) => `${service} (${say(seen)})`,
  "expect.more_services": ({ count }) => `그 밖에 서비스 ${count}개`,
  "expect.in_restart_loop": ({ service }) => `그러나 ${josa(service, "이/가")} 재시작을 반복하고 있음`,
  "expect.each_node": ({ nodes }) => `${nodes}의 각 노드`,
  "expect.of_node": ({ node, seen }) => `${node} (${say(seen)})`,
  "expect.more_nodes": ({ count }) => `그 밖에 노드 ${count}개`,
  "expect.share_at_most": ({ what, percent }) => `${VALUES[what] ?? what} ${percent}% 이하`,
  "expect.skew_at_most": ({ count }) => `태스크 수의 차이 ${count}개 이하`,
  "expect.stays": () => "각 태스크가 처음 실행된 곳에 머무름",
  "expect.has_moved": ({ service, slot, from, to }) => `${service}.${slot} 태스크가 이동함 (${from} → ${to})`,
  "expect.none_moved": () => "처음과 다른 곳에서 실행되는 태스크 없음",
  "expect.tolerating": ({ claim, limit_ns }) => `${say(claim)} (한 번에 ${duration(limit_ns)}까지 예외)`,
  "expect.line": ({ line }) => code(line),
  "expect.page": ({ address }) => `${address}의 페이지`,
  "expect.exists": () => "있음",
  "expect.is_gone": () => "없음",
  "expect.has": ({ subject, kind, name }) => `${subject}에 ${OBJECTS[kind] ?? kind} ${name} 있음`,
  "expect.has_no": ({ subject, kind, name }) => `${subject}에 ${OBJECTS[kind] ?? kind} ${name} 없음`,
  "expect.object_exists": ({ kind, name }) => `${OBJECTS[kind] ?? kind} ${name} 있음`,
  "expect.object_is_gone": ({ kind, name }) => `${OBJECTS[kind] ?? kind} ${name} 없음`,
  "expect.quorum": () => "매니저가 쿼럼을 이룸",
  "expect.no_quorum": () => "매니저가 쿼럼을 이루지 못함",
  "expect.answers": () => "응답함",
  "expect.requests": ({ client }) => `${client}의 요청`,
  "expect.requests_on": ({ client, node }) => `${josa(node, "이/가")} 응답한 ${client}의 요청`,
  "expect.exactly": ({ what, count }) => `${counted(what)} ${count}${counter(what)}`,
  "expect.at_least": ({ what, count }) => `${counted(what)} ${count}${counter(what)} 이상`,
  "expect.at_most": ({ what, count }) => `${counted(what)} ${count}${counter(what)} 이하`,
  "expect.between": ({ what, least, most }) => `${counted(what)} ${least}~${most}${counter(what)}`,
  "expect.any_number": ({ what }) => `${counted(what)} 수 제한 없음`,
  "expect.none_may_fail": () => "실패 없음",
  "expect.within": ({ what, limit_ns }) => `${what} ${duration(limit_ns)} 이하`,
  "expect.latency": ({ what, duration_ns }) => `${what} ${duration(duration_ns)}`,
  "expect.value": ({ what, value }) =>
    what === "contains"
      ? `출력에 ${value} 포함`
      : what === "lacks"
        ? `출력에 ${value} 없음`
        : `${VALUES[what] ?? what} ${value}`,

  "service.keeps_restarting": () => "태스크가 끝없이 종료되고 다시 시작됩니다",
  "service.keeps_being_rejected": () => "태스크가 끝없이 거부됩니다",
  "service.deployment_rolled_back": () => "새 버전이 실패하여 업데이트가 롤백됩니다",
  "service.update_waits_for_removed_task": ({ update }) =>
    `${josa(kind(update), "이/가")} 실행되기 전에 삭제된 태스크를 기다립니다`,
  "service.update_waits_for_lost_node": ({ update, task, node }) =>
    `${josa(kind(update), "이/가")} ${josa(task, "을/를")} 기다립니다. 이 태스크가 ${node}에서 시작하던 중에 노드가 down 상태가 되었습니다`,
  "service.update_waits_for_room": ({ update, tasks, reason }) =>
    `${josa(kind(update), "이/가")} ${josa(list(tasks), "을/를")} 기다립니다: ${reason}`,
  "service.update_paused": ({ update, left, total }) =>
    `${josa(kind(update), "이/가")} 일시 중지되었습니다. 태스크 ${total}개 중 ${left}개가 아직 교체되지 않았습니다`,
  "service.update_paused_at_end": ({ update }) =>
    `${josa(kind(update), "이/가")} 일시 중지되었지만 모든 태스크가 교체되었습니다`,
  "service.update_never_complete": ({ update }) =>
    `교체할 태스크가 없어서 ${josa(kind(update), "이/가")} 완료로 표시되지 않습니다`,
  "service.outdated_tasks": ({ left, total }) =>
    `태스크 ${total}개 중 ${left}개가 이전 버전이고, 진행 중인 업데이트가 없습니다`,
  "service.outdated_tasks_on_paused_node": ({ tasks }) =>
    `${josa(list(tasks), "은/는")} 이전 버전입니다. 업데이트는 일시 중지된 노드를 건드리지 않습니다`,
  "service.surplus_tasks": ({ surplus }) =>
    `태스크가 ${surplus}개 더 많습니다. 업데이트가 한 슬롯에 두 개를 남겼습니다`,
  "service.waits_for_node": ({ tasks, reason }) => `${josa(list(tasks), "이/가")} 노드를 기다립니다: ${reason}`,
  "service.never_scheduled": ({ tasks }) =>
    `${josa(list(tasks), "은/는")} 배치되지 않습니다. 맞는 노드가 없을 때 서비스가 변경되었고, 스케줄러는 이전 버전의 태스크를 한 번만 시도합니다`,
  "service.network_full": ({ tasks, network, subnets }) =>
    `${josa(list(tasks), "이/가")} 주소를 기다립니다. 네트워크 ${network} (${subnets})에 남은 주소가 없습니다`,
  "service.ingress_full": ({ tasks, network, subnets, nodes }) =>
    `${josa(list(tasks), "이/가")} 주소를 기다립니다. 노드 ${nodes}대가 하나씩 쓰기 때문에 네트워크 ${network} (${subnets})에 남은 주소가 없습니다`,
  "service.not_replaced": ({ tasks, policy }) => `${josa(list(tasks), "은/는")} 교체되지 않습니다: ${say(policy)}`,
  "service.job_gives_up": ({ tasks, policy }) =>
    `${josa(list(tasks), "이/가")} 교체되지 않아 작업이 완료되지 않습니다: ${say(policy)}`,
  "service.job_waits_for_lost_node": ({ tasks, node }) =>
    `${josa(list(tasks), "은/는")} down 상태인 ${node}에 있었습니다. 작업(job)은 잃어버린 태스크를 교체하지 않습니다`,
  "service.restart_policy": ({ condition }) => `재시작 조건은 ${condition}입니다`,
  "service.restart_policy_attempts": ({ condition, attempts }) =>
    `재시작 조건은 ${condition}이고 최대 ${attempts}번 시도합니다`,
  "service.restart_policy_window": ({ condition, attempts, window_ns }) =>
    `재시작 조건은 ${condition}이고 ${duration(window_ns)} 안에 최대 ${attempts}번 시도합니다`,
  "service.tasks_fail": ({ tasks, error }) => `${josa(list(tasks), "이/가")} 실패했습니다: ${error}`,
  "service.line_waits": ({ line }) => `${code(line)} 명령이 끝나지 않았습니다`,
  "service.change_service": ({ update }) => `서비스를 변경하면 ${josa(kind(update), "이/가")} 다시 시작됩니다`,
  "service.recover_or_change_service": ({ node, update }) =>
    `${josa(node, "이/가")} ${TILL_REMOVED}. 서비스를 변경해도 ${josa(kind(update), "이/가")} 다시 시작됩니다`,
  "service.recover_or_remove_node": ({ node }) => `${josa(node, "이/가")} ${TILL_REMOVED}`,
  "service.make_room_for_update": () => "노드의 자원을 비우거나 서비스의 요구를 줄이세요",
  "service.resume_update": ({ line }) => `${code(line)} 명령으로 계속합니다`,
  "service.resume_or_roll_back": ({ resume, roll_back }) =>
    `${code(resume)} 명령으로 계속하고, ${code(roll_back)} 명령으로 이전 버전으로 돌아갑니다`,
  "service.next_update": ({ line }) => `다음 ${code(line)} 명령이 이 표시를 지웁니다`,
  "service.activate_for_update": ({ line }) => `${code(line)} 명령을 실행하면 업데이트가 태스크를 교체합니다`,
  "service.explain_task": ({ line }) => `${code(line)} 명령이 무엇이 부족한지 보여 줍니다`,
  "service.replace_unscheduled": ({ line }) => `${code(line)} 명령으로 새 태스크를 만듭니다`,
  "service.enlarge_ingress": ({ remove, create }) =>
    `네트워크를 늘리세요. 포트를 공개하는 서비스를 삭제하고 ${code(remove)}, ${code(create)} 명령을 실행한 다음 서비스를 다시 만드세요`,
  "service.enlarge_network": ({ create }) =>
    `서비스를 더 큰 네트워크로 옮기거나 (${code(create)}) 다른 서비스를 이 네트워크에서 빼세요`,
  "service.force_update": ({ line }) => `${code(line)} 명령으로 다시 시작합니다`,
  "service.list_attempts": ({ line }) =>
    `언제 다시 시도할지는 재시작 정책이 정합니다. ${code(line)} 명령이 시도를 모두 보여 줍니다`,
  "service.release_reservations": ({ job }) =>
    `매니저를 Docker 29.6으로 업그레이드하거나, 완료된 ${josa(job, "을/를")} 삭제하거나, 그 예약을 없애세요`,
  "service.restore_quorum": () => "먼저 매니저의 과반을 복구하세요. 그때까지 docker는 모든 변경을 거부합니다",
  "service.roll_back": ({ line }) => `${code(line)} 명령으로 이전 버전으로 돌아갑니다`,
  "service.ignore_early_end": () =>
    "업데이트의 `monitor` 시간 안에 끝난 태스크는 종료 코드가 0이어도 실패로 셉니다. `failure_action: continue`를 설정하거나 `mode: replicated-job`을 쓰세요",
  "service.see_failed_tasks": ({ line }) => `${code(line)} 명령으로 새 태스크가 실패한 이유를 볼 수 있습니다`,
  "service.prune_port_holder": ({ service }) =>
    `${josa(service, "은/는")} 스택 파일에 더 이상 없지만 포트를 차지하고 있습니다. ${code("--prune")} 옵션이 먼저 삭제합니다`,
  "service.free_port": ({ service }) => `다른 포트를 공개하거나, 먼저 ${service}에서 이 포트를 빼세요`,
  "service.recreate_for_mode": ({ line }) =>
    `서비스의 모드는 바꿀 수 없습니다. 다른 이름을 주거나, 먼저 ${code(line)} 명령으로 서비스와 태스크를 삭제하세요`,
  "service.free_name": ({ line }) =>
    `스택 밖의 서비스가 그 이름을 쓰고 있습니다. 다른 이름을 고르거나, 먼저 ${code(line)} 명령으로 그 서비스와 태스크를 삭제하세요`,
  "service.interrupt": () => "Ctrl-C로 기다림을 멈춥니다. 시작된 작업은 계속됩니다",
  "service.stopped_before_ready": ({ tasks, stopped_ns, ready_ns }) =>
    `${josa(list(tasks), "은/는")} 시작하고 ${duration(stopped_ns)} 뒤에 매번 헬스 체크로 중지됩니다. 프로세스가 준비되는 데 ${duration(ready_ns)}가 걸립니다`,
  "service.turned_unhealthy": ({ tasks }) =>
    `${josa(list(tasks), "은/는")} 헬스 체크가 실패하기 시작해서 중지되었습니다`,
  "service.never_healthy": ({ tasks, stopped_ns }) =>
    `${josa(list(tasks), "은/는")} 시작하고 ${duration(stopped_ns)} 뒤에 매번 헬스 체크로 중지됩니다. 헬스 체크가 한 번도 통과하지 않습니다`,
  "service.two_in_slot": ({ task, grace_ns }) =>
    `${josa(task, "이/가")} 동시에 두 번 실행되었습니다. 이전 프로세스는 ${duration(grace_ns)} 안에 멈추면 되지만, SwarmKit은 늦어도 1분 뒤에 새 태스크를 시작합니다`,
  "service.attempts_never_reached": ({ tasks, attempts, window_ns, delay_ns }) =>
    `${josa(list(tasks), "이/가")} 끝없이 재시작됩니다. 재시작 지연이 ${duration(delay_ns)}이면 ${duration(window_ns)} 안에 ${attempts}번이라는 한도에 닿지 않습니다`,
  "service.rollback_changes_nothing": ({ image }) =>
    `롤백해도 실패하는 ${josa(image, "으로/로")} 돌아갑니다. 일시 중지된 업데이트를 계속하는 것처럼 바뀐 것이 없는 업데이트는 현재 버전을 이전 버전으로 만듭니다`,
  "service.rolled_back_to_same_version": ({ image }) =>
    `롤백이 다시 ${josa(image, "으로/로")} 돌아갔습니다. 일시 중지된 업데이트를 계속하는 것처럼 바뀐 것이 없는 업데이트가 그것을 이전 버전으로 만들었습니다`,
  "service.lost_tasks_counted": ({ running, replicas, lost, node }) =>
    `docker에는 레플리카가 ${running}/${replicas}로 표시됩니다. ${josa(node, "이/가")} down 상태가 될 때 실행 중이던 태스크 ${lost}개는 노드가 돌아오거나 제거될 때까지 실행 중으로 셉니다`,
  "service.more_lost_tasks": ({ first, count }) =>
    `${say(first)}. down 상태인 다른 노드의 태스크 ${count}개도 마찬가지입니다`,
  "service.start_period": ({ line }) => `${code(line)} 명령으로 준비할 시간을 줍니다`,
  "service.fix_health_check": () => "헬스 체크 명령이 맞는지, 이미지에 그 명령이 있는지 확인하세요",
  "service.shorter_grace": ({ line }) =>
    `${code(line)} 명령으로 이전 프로세스를 제때 끝내거나, SIGTERM을 받으면 더 빨리 끝나게 하세요`,
  "service.count_all_attempts": ({ line }) => `${code(line)} 명령을 실행하면 모든 시도를 셉니다`,
  "service.set_image": ({ line }) => `${code(line)} 명령으로 그 앞의 버전으로 돌아갑니다`,
  "service.set_working_version": () => "서비스를 동작하던 설정으로 업데이트하세요",
  "service.recover_or_remove": ({ line }) => `${code(line)} 명령으로 노드를 완전히 제거합니다`,
  "service.data_never_changes": ({ kind: data }) =>
    `${josa(data, "은/는")} 만든 뒤에 바꿀 수 없습니다. 새것에 다른 이름을 주면 (스택 파일의 \`name: ...-v2\`) 서비스가 그것으로 업데이트됩니다`,

  "task.created": () => "생성됨",
  "task.created_as_replacement": () => "이전 태스크를 교체하려고 생성됨",
  "task.deleted": () => "삭제됨",
  "task.assigned": ({ node }) => `${node}에 배정됨`,
  "task.running": ({ node }) => `${node}에서 실행 중`,
  "task.state": ({ state }) => state,
  "task.with_error": ({ what, error }) => `${say(what)}: ${error}`,
  "task.may_start": () => "시작할 수 있음",
  "task.shut_down": () => "종료 요청됨",
  "task.remove": () => "종료 후 삭제 요청됨",
  "task.desired": ({ state }) => `목표 상태: ${state}`,
  "task.waits_for_predecessor": () => "앞의 태스크가 멈추고 재시작 지연이 지나면 시작합니다",
  "task.service_removed": () => "서비스가 삭제되었습니다",
  "task.scaled_down": ({ service, replicas }) => `${josa(service, "이/가")} 레플리카 ${replicas}개로 줄었습니다`,
  "task.scaled_away": () => "서비스의 레플리카가 줄었습니다",
  "task.no_slot": ({ service }) => `${service}에 이 태스크의 슬롯이 없습니다`,
  "task.history_limit": () => "서비스의 지난 태스크가 보관 한도를 넘었습니다",
  "task.on_lost_node": ({ node }) => `${josa(node, "이/가")} down 상태입니다`,
  "task.on_drained_node": ({ node }) => `${josa(node, "이/가")} 드레인되었습니다`,
  "task.service_updated": ({ service }) => `${josa(service, "이/가")} 업데이트되어 새 태스크로 교체됩니다`,
  "task.not_wanted_on_node": ({ service, node }) => `${josa(service, "은/는")} 더 이상 ${node}에서 실행될 수 없습니다`,
  "task.replaced": ({ successor, delay_ns, policy }) =>
    `${duration(delay_ns)} 뒤에 ${josa(successor, "이/가")} 교체합니다. ${say(policy)}`,
  "task.replaced_in_update": ({ successor }) => `업데이트나 롤백으로 ${josa(successor, "이/가")} 교체합니다`,
  "task.updated_after_giving_up": ({ successor, policy }) =>
    `재시작되지 않았고(${say(policy)}), 나중에 업데이트나 롤백으로 ${josa(successor, "이/가")} 교체합니다`,
  "task.not_replaced_yet": () => "아직 이 태스크를 교체한 태스크가 없습니다",
  "task.given_up": ({ policy }) => `교체되지 않습니다. ${say(policy)}`,

  "traffic.idle": ({ requests }) => `요청 ${requests}건이 900초 동안 패킷이 없어 IPVS에서 만료된 연결을 사용했습니다`,
  "traffic.data_path": ({ requests }) => `요청 ${requests}건이 노드 사이의 오버레이 네트워크에서 유실되었습니다`,
  "traffic.no_engine": ({ requests }) =>
    `요청 ${requests}건이 엔진이 멈췄거나 막 시작했거나 스웜을 떠난 노드로 갔습니다`,
  "traffic.gossip": ({ requests }) => `gossip이 끊겨 요청 ${requests}건이 태스크를 찾지 못했습니다`,
  "traffic.port_change": ({ requests }) =>
    `요청 ${requests}건이 포트 변경 때 라우팅 메시에서 빠진 태스크에 닿지 못했습니다`,
  "traffic.update_again": () => "`--force`로 서비스 업데이트 또는 Docker 29.7",
  "traffic.errors": ({ count }) => `HTTP 오류 ${count}건`,
  "traffic.route_fails": ({ route, status, lasting_ns, why }) =>
    `${route}: ${duration(lasting_ns)} 동안 ${status}. ${say(why)}`,
  "traffic.route_silent": ({ route, lasting_ns, why }) =>
    `${route}: ${duration(lasting_ns)} 동안 응답 없음. ${say(why)}`,
  "traffic.none_serves": ({ service }) => `${service}에 요청을 받는 태스크가 없었습니다`,
  "traffic.off_network": ({ service }) => `${josa(service, "이/가")} 호출하는 쪽의 네트워크에 없었습니다`,
  "traffic.no_route": () => "프록시에 맞는 경로가 없었습니다",
  "traffic.no_port_label": ({ service }) => `${service}에 포트 레이블이 없었습니다`,
  "traffic.cycle": ({ service }) => `호출이 ${service}에서 순환했습니다`,
  "traffic.calls_failed": ({ service, cause }) => `${service} 호출: ${say(cause)}`,
  "traffic.not_listening": ({ service }) => `${josa(service, "이/가")} 아직 연결을 받지 않았습니다`,
  "traffic.failed_because": ({ requests, why }) => `요청 ${requests}건이 실패했습니다 (${say(why)})`,
  "traffic.in_calls": ({ failure, service }) => `${service} 호출에서 ${say(failure)}`,
  "traffic.reasons": ({ first, rest }) => `${say(first)}. ${say(rest)}`,
  "traffic.other_reasons": ({ requests }) => `요청 ${requests}건은 다른 이유로 실패했습니다`,
  "traffic.no_host_port": ({ requests }) =>
    `요청 ${requests}건이 포트가 없는 노드로 갔습니다. 호스트 모드는 태스크가 실행되는 노드에만 포트를 엽니다`,
  "traffic.use_ingress": () => "인그레스 모드로 게시하거나 태스크가 있는 노드로만 요청을 보내세요",
  "traffic.upstream": ({ requests }) => `요청 ${requests}건이 프록시나 호출된 서비스에서 실패했습니다`,
  "traffic.send_keepalives": () => "900초보다 짧은 TCP keepalive 또는 `--endpoint-mode dnsrr`",
  "traffic.open_data_port": () => "모든 노드 사이에 데이터 경로 포트(4789/udp)를 여세요",
  "traffic.failed": ({ client, failed, ended, from_ns, to_ns, ways }) =>
    `${client}: ${duration(from_ns)}부터 ${duration(to_ns)}까지 요청 ${ended}건 중 ${failed}건 실패 (${ways.map(say).join(", ")})`,
  "traffic.refused": ({ count }) => `${count}건 거부됨`,
  "traffic.reset": ({ count }) => `${count}건 도중에 끊김`,
  "traffic.timed_out": ({ count }) => `${count}건 시간 초과`,
  "traffic.unresolved": ({ count }) => `${count}건 주소 없음`,

  "traffic.no_node": ({ requests }) => `요청 ${requests}건이 응답하는 노드를 찾지 못했습니다`,
  "traffic.no_task": ({ requests }) => `요청 ${requests}건이 들어올 때 연결을 받는 태스크가 없었습니다`,
  "traffic.wrong_port": ({ requests }) => `요청 ${requests}건이 프로세스가 듣지 않는 포트로 갔습니다`,
  "traffic.not_ready": ({ requests }) => `요청 ${requests}건이 실행 중이지만 아직 준비되지 않은 태스크로 갔습니다`,
  "traffic.stopping": ({ requests }) => `요청 ${requests}건이 종료 중인 태스크로 갔습니다`,
  "traffic.gone": ({ requests }) => `요청 ${requests}건이 이미 끝난 태스크로 갔습니다`,
  "traffic.process_ended": ({ requests }) => `요청 ${requests}건은 처리하던 프로세스가 끝나 버렸습니다`,
  "traffic.busy": ({ requests }) => `요청 ${requests}건이 태스크의 응답을 너무 오래 기다렸습니다`,
  "traffic.unreachable": ({ requests }) => `요청 ${requests}건이 꺼졌거나 분리된 노드로 갔습니다`,
  "traffic.publish_other_port": () => "`--publish PUBLISHED:TARGET`으로 프로세스의 포트를 지정하세요",
  "traffic.add_health_check": () => "헬스 체크가 있으면 준비될 때까지 태스크로 요청이 가지 않습니다",
  "traffic.add_replicas_or_start_first": () =>
    "서비스가 아무것도 보관하지 않는다면 레플리카를 늘리거나 `--update-order start-first`를 쓰세요",
  "traffic.finish_requests": () => "SIGTERM을 받은 프로세스가 `--stop-grace-period` 안에 처리하던 요청을 끝내게 하세요",
  "traffic.add_replicas": () => "레플리카를 늘리세요",

  "traffic.spread_replicas": () => "서비스가 아무것도 보관하지 않는다면 레플리카를 늘려 여러 노드에 나누세요",
  "risk.two_in_slot": ({ grace_ns }) =>
    `멈추는 데 ${duration(grace_ns)}까지 걸릴 수 있지만 SwarmKit은 늦어도 1분 뒤에 다음 태스크를 시작합니다. 둘이 동시에 실행될 수 있습니다`,
  "risk.attempts_never_reached": ({ attempts, window_ns, delay_ns }) =>
    `실패한 태스크가 끝없이 재시작됩니다. 재시작 지연이 ${duration(delay_ns)}이면 ${duration(window_ns)} 안에 ${attempts}번이라는 한도에 닿지 않습니다`,
  "risk.volume_replaced": ({ volume, target }) =>
    `데이터 없이 시작합니다. 볼륨 ${volume}이(가) 더 이상 ${target}에 마운트되지 않습니다`,
  "risk.path_replaced": ({ path, target }) =>
    `데이터 없이 시작합니다. 호스트의 ${path}이(가) 더 이상 ${target}에 마운트되지 않습니다`,
  "risk.volume_empty": (it) => `${it.new}에서 빈 볼륨 ${it.volume}을(를) 씁니다. 데이터는 ${it.old}에 있습니다`,
  "risk.volume_outdated": (it) =>
    `${it.new}에서 예전 볼륨 ${it.volume}을(를) 씁니다. 최근 데이터는 ${it.old}에 있습니다`,
  "risk.anonymous_volume": ({ target }) =>
    `데이터 없이 시작합니다. ${target}의 볼륨에 이름이 없어 태스크마다 새 볼륨을 받습니다`,
  "risk.data_pruned": ({ volume, node }) => `삭제되며 ${node}의 볼륨 ${volume}을(를) 쓰는 태스크가 없어집니다`,
  "risk.volume_kept": ({ volume, nodes }) =>
    `${list(nodes)}의 볼륨 ${volume}은(는) 기존 드라이버와 driver_opts를 유지합니다. 다른 이름을 쓰세요`,
  "risk.name_taken": ({ name, network, other }) =>
    `${network}에서 ${other}와(과) 같은 이름 ${name}을(를) 씁니다. 요청이 어느 쪽으로든 갑니다`,
  "risk.cut_off": ({ other }) => `공유하는 네트워크가 없어서, 설정에 적힌 ${other}에 더 이상 연결할 수 없습니다`,
  "risk.port_change": ({ nodes }) =>
    `공개 포트가 바뀌면 Docker 29.7 이전 노드 ${nodes}개의 라우팅 메시가 새 태스크를 놓칩니다. 이후 \`--force\`로 서비스를 업데이트하세요`,
  "risk.ports_dropped": ({ service, ports }) =>
    `${josa(service, "은/는")} ${list(ports)} 포트를 공개하지 않습니다. docker는 스택 파일을 합칠 때 프로토콜과 상관없이 공개 포트마다 항목을 하나만 남깁니다`,
  "risk.define_in_one_file": () => "그 서비스를 파일 하나에서만 정의하세요",
  "risk.network_kept": ({ keys }) =>
    `이미 있는 네트워크이고 파일의 설명이 다릅니다 (${list(keys)}). docker는 변경하지 않습니다. 먼저 삭제하거나 다른 이름을 쓰세요`,
  "risk.node_loss": ({ tasks, reason }) =>
    `이 노드가 멈추면 ${josa(tasks, "은/는")} 다른 곳에서 실행될 수 없습니다: ${reason}`,
  "risk.one_node": ({ node }) => `${node}에서만 실행될 수 있어, 그 노드가 없으면 쓸 수 없습니다`,
  "risk.one_task": () =>
    "태스크가 하나입니다. 노드가 멈추면 다른 노드에서 실행될 때까지, 그럴 노드가 없으면 그 노드가 돌아올 때까지 쓸 수 없습니다",
  "risk.same_node": ({ replicas, node }) => `태스크 ${replicas}개가 모두 ${node}에 있어 함께 멈춥니다`,
  "risk.local_volume": ({ volume, target, nodes }) =>
    `${target}의 볼륨 ${josa(volume, "은/는")} 노드마다 따로 있고 태스크는 노드 ${nodes}대에서 실행될 수 있습니다. 옮겨 간 태스크는 빈 볼륨을 만납니다`,
  "risk.local_volume_not_shared": ({ volume, target, nodes }) =>
    `${target}의 볼륨 ${josa(volume, "은/는")} 노드마다 따로 있고 태스크는 노드 ${nodes}대에서 실행될 수 있습니다. 옮겨 간 태스크는 빈 볼륨을 만나고, 다른 노드의 태스크와 공유하지 않습니다`,
  "risk.bind_mount": ({ path, target, nodes }) =>
    `${target}에 연결되는 ${josa(path, "이/가")} 노드 ${nodes}대 모두에 있어야 합니다. 없으면 태스크가 거부됩니다`,
  "risk.update_stops_all": ({ replicas }) =>
    `업데이트가 태스크 ${replicas}개를 한꺼번에 멈춥니다. \`parallelism\`을 낮추거나 \`order: start-first\`를 쓰면 피할 수 있습니다`,
  "risk.host_port_taken": ({ port, replicas, nodes }) =>
    `호스트 포트 ${port}번은 노드마다 하나뿐인데, 태스크는 ${replicas}개이고 노드는 ${nodes}대입니다`,
  "risk.host_port_blocks_update": ({ port }) =>
    `\`order: start-first\`에서는 새 태스크가 이전 태스크가 쓰는 호스트 포트 ${port}번을 기다리므로 업데이트가 끝나지 않습니다`,
  "risk.max_replicas_blocks_update": ({ limit }) =>
    `\`order: start-first\`에서는 이전 태스크가 멈추기 전에 새 태스크가 시작되는데, 노드마다 이미 태스크가 ${limit}개(\`max_replicas_per_node\`) 있어 업데이트가 끝나지 않습니다`,
  "risk.no_room_for_update": ({ nodes }) =>
    `\`order: start-first\`에서는 이전 태스크가 멈추기 전에 새 태스크가 시작되는데, 실행할 수 있는 노드 ${nodes}대에 둘이 함께 들어갈 자리가 없어 업데이트가 끝나지 않습니다`,
  "risk.two_writers": ({ volume }) =>
    `\`order: start-first\`에서는 업데이트 동안 이전 태스크와 새 태스크가 ${volume}에 동시에 씁니다`,
  "risk.never_restarts": () => "재시작 조건이 `none`입니다. 노드가 멈추거나 비워져도 태스크가 다시 시작되지 않습니다",
  "risk.depends_on": ({ services }) =>
    `${josa(list(services), "을/를")} 기다리지 않습니다. 스웜에서는 \`depends_on\`이 효과가 없습니다`,
  "risk.routed_without_check": () =>
    "프록시의 레이블이 있지만 스택 파일에 헬스 체크가 없습니다. 프로세스가 시작되자마자 요청을 받습니다",
  "risk.no_health_check": () =>
    "포트를 공개하지만 스택 파일에 헬스 체크가 없습니다. 프로세스가 시작되자마자 실행 중으로 여겨집니다",
  "risk.single_manager": () => "하나뿐인 매니저입니다. 없는 동안 아무것도 변경할 수 없고 태스크도 교체되지 않습니다",
  "risk.quorum_at_risk": ({ managers, alive, quorum }) =>
    `매니저 ${managers}대 중 ${alive}대가 응답하고 ${quorum}대가 필요합니다. 한 대만 더 잃으면 아무것도 변경할 수 없고 태스크도 교체되지 않습니다`,
  "risk.busy_manager": ({ tasks }) => `매니저인데 태스크 ${tasks}개를 실행합니다. 태스크가 CPU와 메모리를 함께 씁니다`,

  "placement.filter_ready": () => "준비됨",
  "placement.filter_resources": () => "리소스",
  "placement.filter_plugins": () => "플러그인",
  "placement.filter_constraints": () => "제약 조건",
  "placement.filter_platform": () => "플랫폼",
  "placement.filter_host_ports": () => "호스트 포트",
  "placement.filter_max_replicas": () => "노드당 최대 레플리카",
  "placement.filter_volumes": () => "볼륨",
  "placement.not_available": ({ state, availability }) =>
    `노드가 ${state}, ${availability} 상태입니다. ready, active 상태여야 합니다`,
  "placement.short_of_cpu": ({ needs, free }) => `CPU ${needs}개가 필요한데 ${free}개가 남아 있습니다`,
  "placement.short_of_memory": ({ needs, free }) => `메모리 ${needs}가 필요한데 ${free}가 남아 있습니다`,
  "placement.short_of_resource": ({ resource, needs, free }) =>
    `${resource} ${needs}개가 필요한데 ${free}개가 남아 있습니다`,
  "placement.no_plugin": ({ kind: type, plugin }) => `${type} 플러그인 ${josa(plugin, "이/가")} 없습니다`,
  "placement.constraint_fails": ({ constraint, actual }) => `${constraint} 조건인데 이 노드의 값은 "${actual}"입니다`,
  "placement.constraint_unset": ({ constraint }) => `${constraint} 조건인데 이 노드에는 값이 없습니다`,
  "placement.constraint_unknown": ({ constraint }) =>
    `${constraint} 조건은 노드에 없는 항목을 가리키므로 절대 충족되지 않습니다`,
  "placement.wrong_platform": ({ wanted, actual }) => `이미지는 ${anyOf(wanted)}용이고 노드는 ${actual}입니다`,
  "placement.unknown_platform": ({ wanted }) => `이미지는 ${anyOf(wanted)}용이고 노드의 플랫폼은 알 수 없습니다`,
  "placement.port_taken": ({ port }) => `포트 ${josa(port, "을/를")} 이미 쓰고 있습니다`,
  "placement.limit_reached": ({ tasks, limit }) =>
    `이 서비스의 태스크가 ${tasks}개 있습니다. 노드당 최대 ${limit}개입니다`,
  "placement.no_volume": ({ volume }) => `여기서 ${volume}에 쓸 수 있는 볼륨이 없습니다`,
  "placement.reasons": ({ first, others }) => `${say(first)}; ${say(others)}`,
  "placement.activate": ({ node }) => `${node}의 가용성을 active로 바꾸기`,
  "placement.bring_back": ({ node }) => `${josa(node, "을/를")} 다시 켜거나 연결하기`,
  "placement.free_cpu": ({ cpus, node }) => `${node}에서 CPU ${cpus}개 비우기`,
  "placement.free_memory": ({ memory, node }) => `${node}에서 메모리 ${memory} 비우기`,
  "placement.free_resource": ({ amount, resource, node }) => `${node}에서 ${resource} ${amount}개 비우기`,
  "placement.add_cpu": ({ node, cpus }) => `${node}에 CPU ${cpus}개 추가하기`,
  "placement.add_memory": ({ node, memory }) => `${node}에 메모리 ${memory} 추가하기`,
  "placement.reserve_less_cpu": ({ cpus }) => `CPU 예약을 ${cpus}개로 낮추기`,
  "placement.reserve_less_memory": ({ memory }) => `메모리 예약을 ${memory}로 낮추기`,
  "placement.install_plugin": ({ kind: type, plugin, node }) => `${node}에 ${type} 플러그인 ${plugin} 설치하기`,
  "placement.add_label": ({ node, label }) => `${node}에 레이블 ${label} 붙이기`,
  "placement.remove_label": ({ label, node }) => `${node}에서 레이블 ${label} 떼기`,
  "placement.add_engine_label": ({ node, label }) => `${node}의 엔진에 레이블 ${label} 붙이기`,
  "placement.remove_engine_label": ({ label, node }) => `${node}의 엔진에서 레이블 ${label} 떼기`,
  "placement.drop_constraint": ({ constraint }) => `제약 조건 ${constraint} 빼기`,
  "placement.build_image_for": ({ platform }) => `${platform}용으로 빌드된 이미지 쓰기`,
  "placement.free_port": ({ port, node }) => `${node}에서 포트 ${port} 비우기`,
  "placement.raise_limit": ({ limit }) => `노드당 최대 레플리카를 ${limit}개로 올리기`,
  "placement.changes": ({ first, others }) => `${say(first)}, 그리고 ${say(others)}`,
  "placement.no_node": ({ error }) => error,
  "placement.belongs_to": ({ node }) => `원래 ${node}의 태스크입니다`,
  "placement.can_take": () => "이 노드가 받을 수 있습니다",
  "placement.no_such_node": ({ node }) => `스웜에 ${josa(node, "이/가")} 없습니다`,
  "placement.cannot_take": ({ node, reason }) => `${josa(node, "은/는")} 받을 수 없습니다: ${say(reason)}`,
  "placement.fewer_failures": ({ count, node, other_count }) =>
    `이 서비스의 최근 실패가 ${count}번으로 ${node}의 ${other_count}번보다 적습니다`,
  "placement.fewer_service_tasks": ({ count, node, other_count }) =>
    `이 서비스의 태스크가 ${count}개로 ${node}의 ${other_count}개보다 적습니다`,
  "placement.fewer_tasks": ({ count, node, other_count }) =>
    `태스크가 ${count}개로 ${node}의 ${other_count}개보다 적습니다`,
  "placement.tie_by_name": ({ node }) => `${josa(node, "과/와")} 조건이 같아서 이름 순서로 정해집니다`,
  "placement.tie_by_chance": ({ node }) => `${josa(node, "과/와")} 조건이 같아서 무작위로 정해집니다`,
  "placement.tie_by_choice": ({ node }) => `${josa(node, "과/와")} 조건이 같아서 \`choices\`에 따라 정해집니다`,

  "fault.managers_gone": ({ node, managers }) =>
    `${josa(node, "이/가")} 알고 있는 매니저(${list(managers)}) 중 어디에도 닿지 못해, 그중 하나가 돌아오거나 다시 가입할 때까지 다운 상태로 남습니다`,
  "cause.stranded": ({ nodes }) => `${josa(list(nodes), "이/가")} 알고 있던 매니저 중 어디에도 닿지 못함`,
  "cause.until_network_joined": ({ task, node }) =>
    `${josa(node, "이/가")} ${task}의 네트워크에 참여할 때까지 (Docker 29.6.0에서 수정된 버그 gossip-sync-waits)`,
  "finding.network_wait": ({ service, added_ns }) =>
    `${service}의 중단 시간 중 약 ${duration(added_ns)} 동안은 오버레이 네트워크를 기다렸습니다. Docker 29.6.0에서 수정된 버그입니다`,
  "finding.upgrade_for_networks": () => "노드를 Docker 29.6.0 이상으로 업그레이드하세요",
  "finding.only_one_group": ({ claim, services, group, others }) =>
    `\`${say(claim)}\` 조건은 판정할 수 없습니다. ${services}의 태스크는 ${group}에서만 실행될 수 있고 ${others}에서는 실행될 수 없습니다. 제약 조건과 노드의 가용 상태를 확인하거나, 대상 노드를 \`node\`로 지정하세요`,
  "finding.nothing_to_limit": ({ claim, resources }) =>
    `\`${say(claim)}\` 조건은 판정할 수 없습니다. 해당 자원(${resources})을 예약한 태스크가 없어 위반될 수 없습니다. 제한은 계산에 넣지 않으므로 서비스에 예약을 설정하세요`,
  "finding.idle_command": ({ command }) =>
    `\`${command}\` 명령은 어느 실행에서도 아무것도 바꾸지 않아 해로운지 판정할 수 없습니다. 이미 적용된 값을 설정하는지, 다른 작업이 먼저 필요한지 확인하세요`,

  "reason.only_node": () => "필터를 통과한 유일한 노드입니다",
  "reason.only_node_of_group": () => "그 그룹에서 필터를 통과한 유일한 노드입니다",
  "reason.global": () => "global 서비스는 실행할 수 있는 노드마다 태스크를 하나씩 둡니다",
  "reason.group": ({ label, value }) => `${label}=${value}`,
  "reason.unlabelled": ({ label }) => `${label} 레이블이 없는 그룹`,
  "reason.emptier_group": ({ label, group, count, other, other_count }) =>
    `${label} 기준으로 분산하는데, ${say(group)}의 태스크가 ${count}개로 ${say(other)}의 ${other_count}개보다 적습니다`,
  "reason.share": ({ label, group, count, other, other_total }) =>
    `${label} 기준으로 분산하는데, ${say(group)}에는 아직 ${count}개뿐이고 ${say(other)}에는 최종적으로 ${other_total}개가 배치됩니다`,
  "reason.group_tie": ({ label, group, count, other }) =>
    `${label} 기준으로 분산하는데, ${josa(say(other), "과/와")} ${count}개씩 동점인 ${josa(say(group), "이/가")} 뽑혔습니다`,
  "reason.group_full": ({ other, other_total }) =>
    `${say(other)}에는 이 서비스의 태스크가 ${other_total}개만 들어갑니다`,
  "reason.handed_on": ({ source, group, count, other, other_total }) =>
    `스케줄러가 받을 수 없는 ${say(source)}에도 몫을 준 뒤, 그 몫을 예전 개수로 다시 나눕니다. 그래서 ${count}개인 ${josa(say(group), "이/가")} 더 받고 ${josa(say(other), "은/는")} ${other_total}개에 머뭅니다`,
  "reason.filled_first": ({ group, count, other, other_total }) =>
    `스케줄러는 그룹을 하나씩 채우며, 가장 빈 그룹부터 채우지는 않습니다. 그래서 ${count}개인 ${josa(say(group), "이/가")} 더 받고 ${josa(say(other), "은/는")} ${other_total}개에 머뭅니다`,
  "reason.turn": ({ batch, count, node, other_count }) =>
    `이 노드의 차례입니다. 스케줄러는 모든 노드를 다시 비교하지 않고 ${batch}개를 한 번에 나눕니다. 이 서비스의 태스크는 이 노드에 ${count}개, ${node}에 ${other_count}개입니다`,
  "reason.within": ({ group, node, reason }) =>
    `${say(group)} 안에서는 ${josa(node, "이/가")} 받습니다: ${say(reason)}`,
  "reason.broken_by_name": () => "이 실행은 동점을 이름 순서로 정합니다",
  "reason.broken_by_seed": () => "이 실행은 동점을 무작위로 정합니다",
  "reason.broken_by_choice": () => "이 실행은 동점을 `choices`에 따라 정합니다",
  "reason.favourite": ({ node, count, total }) =>
    `노드가 같은 순서로 참가했다면, 실제 스웜에서는 ${josa(node, "이/가")} ${total}번 중 ${count}번 뽑힙니다`,
  "reason.unknown_favourite": () =>
    "실제 스웜에서는 어느 한쪽이 더 자주 뽑힐 수 있지만, 그 확률은 여기서 알 수 없습니다",
  "reason.label_nodes": ({ nodes, label }) =>
    `태스크를 실행하지 않더라도 ${list(nodes)}에 기존 ${label} 레이블 값 중 하나를 붙이기`,
  "reason.all_removed": () => "태스크를 하나도 남기지 않습니다",
  "reason.unsettled_slot": () => "아직 노드가 없거나 교체 중인 태스크가 먼저 제거됩니다",
  "reason.fullest_node": ({ node, count, kept }) =>
    `태스크가 가장 많은 노드부터 줄입니다. ${node}에는 ${count}개가 있고, 노드마다 최대 ${kept}개가 남습니다`,
  "reason.not_running": ({ node, other, kept, task }) =>
    `${node}, ${other} 중 하나만 ${kept}개를 남길 수 있는데, ${josa(task, "은/는")} 실행 중이고 이 태스크는 아닙니다`,
  "reason.higher_slot": ({ node, other, kept, task }) =>
    `${node}, ${other} 중 하나만 ${kept}개를 남길 수 있는데, ${task}의 번호가 더 작습니다`,
  "reason.order_on_node": () => "한 노드에서는 실행 중이 아닌 태스크, 번호가 큰 태스크 순으로 제거됩니다",
  "reason.removal_ignores_spread": () => "축소할 때는 spread 설정을 보지 않습니다",
  "reason.unstable_removal": () => "레플리카가 12개를 넘으면 실제 스웜은 조건이 같은 다른 태스크를 고를 수 있습니다",
  "reason.spread_ignored": ({ service, spread }) =>
    `스웜은 ${service}의 \`${spread}\` spread를 무시합니다. \`node.labels.NAME\`과 \`engine.labels.NAME\`만 쓸 수 있습니다`,
  "reason.spread_unlabelled": ({ service, spread }) =>
    `그 레이블을 가진 노드가 없는 동안 ${service}의 \`${spread}\` spread는 효과가 없습니다`,
  "reason.correct_constraint": ({ wrong, right }) => `${wrong} 대신 ${right} 쓰기`,
  "reason.stop_first": () => "이전 태스크가 자리를 비우도록 업데이트 순서를 stop-first로 바꾸기",
  "reason.first_then": ({ first, then }) => `먼저 ${say(first)}. 그다음 ${say(then)}`,
  "reason.either": ({ first, others }) => `${say(first)}, 또는 ${say(others)}`,

  "problem.command": ({ line, command, error }) => `${line}번째 줄: ${command}: ${error}`,
  "problem.container_command": ({ service, error }) => `${service}의 명령: ${error}`,
  "problem.typed_command": ({ node, command, error }) => `${node}$ ${command}: ${error}`,
  "problem.fault": ({ line, reason }) => `${line}번째 줄: ${reason}`,
  "problem.injected_fault": ({ reason }) => reason,
  "problem.expectation": ({ line, claim, seen }) => `${line}번째 줄: ${say(claim)} (실제: ${say(seen)})`,
  "problem.tasks_missing": ({ service, running, wanted }) =>
    `${service}: 태스크 ${wanted}개 중 ${running}개가 실행 중입니다`,
  "problem.job_incomplete": ({ service, complete, wanted }) =>
    `${service}: 태스크 ${wanted}개 중 ${complete}개가 완료되었습니다`,
  "problem.with_reason": ({ what, reason }) => `${say(what)}; ${reason}`,
  "problem.tasks_keep_failing": ({ service, tasks, every_ns }) =>
    `${service}: ${josa(list(tasks), "이/가")} ${duration(every_ns)}마다 끝없이 실패합니다`,
  "problem.tasks_keep_being_rejected": ({ service, tasks, every_ns }) =>
    `${service}: ${josa(list(tasks), "이/가")} ${duration(every_ns)}마다 끝없이 거부됩니다`,
  "problem.tasks_keep_exiting": ({ service, tasks, every_ns }) =>
    `${service}: ${josa(list(tasks), "이/가")} ${duration(every_ns)}마다 끝없이 종료됩니다`,
  "problem.with_error": ({ what, error }) => `${say(what)}: ${error}`,
  "problem.add_files": ({ files }) =>
    `${josa(list(files), "을/를")} 시나리오 파일 옆에 두거나 파일 안의 \`files\`에 넣으세요`,
  "problem.hint": ({ hint }) => hint,

  "check.expected": ({ line, claim }) => `${line}번째 줄: ${say(claim)}`,
  "finding.about": ({ subject, what }) => `${subject}: ${say(what)}`,
  "finding.sentence": ({ subject, what }) => `${subject}: ${say(what)}`,
  "finding.within": ({ subject, what }) => `${subject}: ${say(what)}`,
  "finding.host_data": ({ service, path }) =>
    `${service}의 데이터는 호스트의 ${path}에 있는데, 태스크는 다른 노드로 옮겨질 수 있습니다. 모든 노드가 그 경로를 공유하지 않으면 태스크가 거부되거나 데이터 없이 시작합니다`,
  "finding.no_volume": ({ service, path }) =>
    `${service}의 ${path}에 볼륨이 없어 태스크가 교체될 때마다 데이터를 잃습니다`,
  "finding.add_volume": () => "데이터를 덤프하고, 그 경로에 이름 있는 볼륨을 마운트한 뒤 복원하세요",
  "finding.follow_volume": ({ owner }) =>
    `${josa(owner, "과/와")} 볼륨을 함께 쓰므로, ${josa(owner, "을/를")} 노드에 고정하고 같은 제약 조건을 주세요. 다른 노드에 쓴 파일이 있으면 먼저 복사하세요`,
  "service_table.data_may_be_lost": () => "사라질 수 있음",
  "finding.share_volume": () =>
    "노드마다 볼륨이 따로 있으므로, NFS처럼 모든 레플리카가 접근하는 스토리지로 데이터를 옮기세요",
  "finding.no_node": ({ service, constraints }) =>
    `제약 조건(${constraints})을 만족하는 활성 노드가 없어 ${service}에 태스크가 없습니다`,
  "finding.ends_if_unhealthy": ({ service }) =>
    `${service}의 태스크는 한 번 unhealthy가 되면 영영 사라질 수 있습니다. Docker가 컨테이너를 멈추면 대부분의 서버는 0으로 종료하고, \`condition: on-failure\`는 그런 태스크를 교체하지 않습니다`,
  "finding.ends_with_engine": ({ service }) =>
    `${service}의 태스크는 노드가 재부팅되거나 Docker가 재시작되면 영영 사라질 수 있습니다. 이때 대부분의 서버는 0으로 종료하고, \`condition: on-failure\`는 그런 태스크를 교체하지 않습니다`,
  "finding.update_gap": ({ service }) =>
    `${service}의 하나뿐인 태스크가 새 태스크보다 먼저 멈추므로 업데이트할 때마다 요청이 실패합니다`,
  "finding.large_machine": ({ service, amount }) =>
    `${service}의 태스크마다 ${amount}을(를) 예약하므로 매우 큰 머신이 필요합니다`,
  "finding.restart_always": () => "끝나야 하는 태스크가 아니라면 재시작 조건을 `any`로 하세요",
  "finding.start_first": () => "태스크 둘이 동시에 실행되어도 된다면 `order: start-first`로 업데이트하세요",
  "finding.compare_constraints": () => "제약 조건을 `docker node inspect $(docker node ls -q)`의 출력과 비교하세요",
  "finding.check_reservation": () => "예약의 단위와, 그만큼 큰 노드가 있는지 확인하세요",
  "finding.create_path": () => "각 노드에 그 경로를 만들거나, 읽기만 하는 파일은 `configs`에 넣으세요",
  "finding.add_health_check": () =>
    "이미지에 있는 프로그램으로, 서버가 자기 포트에서 응답할 때까지 실패하는 헬스 체크를 작성하세요",
  "finding.export_value": ({ variable }) =>
    `파일이 셸에서 값을 가져오므로, 배포하는 셸에서 ${variable}의 값을 export하세요`,
  "finding.task_error": ({ error }) => error,
  "finding.task_failed": ({ error }) => `태스크가 "${error}" 오류로 실패했습니다`,
  "finding.unmet": ({ claim, seen }) => `기대: ${say(claim)}; 실제: ${say(seen)}`,
  "finding.violated": ({ requirement, cost }) => `${say(requirement)}: ${say(cost)}`,
  "finding.after": ({ what, failure }) => `${say(failure)}. 그러면 ${say(what)}`,
  "finding.with_slow_node": ({ what }) => `${say(what)} (정상인 워커가 새 리더에 너무 늦게 닿아 다운으로 표시될 때만)`,
  "finding.after_operations": ({ what, operations }) => `${operations} 뒤에 ${say(what)}`,
  "finding.outage": ({ service, lasting_ns }) => `${josa(service, "이/가")} ${duration(lasting_ns)} 동안 중단됩니다`,
  "finding.still_down": ({ service }) => `${josa(service, "이/가")} 중단되었습니다. 응답하는 태스크가 없습니다`,
  "finding.runs_twice": ({ service, lasting_ns }) =>
    `${josa(service, "이/가")} ${duration(lasting_ns)} 동안 두 번 실행됩니다`,
  "finding.overlap": ({ service, lasting_ns }) =>
    `업데이트가 새 태스크를 먼저 시작하므로 ${josa(service, "이/가")} ${duration(lasting_ns)} 동안 두 번 실행됩니다`,
  "finding.two_writers": ({ service, storage, lasting_ns }) =>
    `${service}의 두 태스크가 ${duration(lasting_ns)} 동안 ${storage}에 동시에 씁니다`,
  "finding.quorum_lost": ({ lasting_ns, managers, left, total }) =>
    `${list(managers)} 없이 매니저 ${total}대 중 ${left}대만 남아 ${duration(lasting_ns)} 동안 쿼럼을 잃습니다. ${FROZEN}`,
  "finding.data_outdated": (it) =>
    `${josa(it.task, "이/가")} ${it.new}에서 예전 볼륨 ${josa(it.volume, "을/를")} 씁니다. 최근 데이터는 ${it.old}에 있습니다`,
  "finding.requests_fail": ({ client, failed, sent }) => `${client}: 요청 ${sent}건 중 ${failed}건이 실패합니다`,
  "finding.route_broken": ({ route }) => `${route}의 요청이 계속 실패합니다`,
  "finding.route_cut": ({ route, why }) => `${josa(route, "이/가")} 끊어집니다: ${say(why)}`,
  "finding.locked": ({ node }) =>
    `${josa(node, "은/는")} 재부팅 뒤에 잠겨 있어 ${code("docker swarm unlock")}이 필요합니다`,
  "finding.not_back": ({ node }) => `${josa(node, "이/가")} 다시 준비 상태가 되지 않습니다`,
  "finding.while_away": ({ what, away }) => `${josa(away, "이/가")} 없는 동안 ${say(what)}`,
  "finding.no_majority": ({ left, total }) =>
    `매니저 ${total}대 중 ${left}대만 남아 쿼럼을 잃고, 태스크가 교체되지 않습니다`,
  "finding.too_small": ({ needed, present }) =>
    `클러스터가 너무 작습니다. 워커 ${needed}대가 필요한데 ${present}대가 있습니다`,
  "finding.no_size": ({ added }) => `워커를 ${added}대까지 추가해도 충분하지 않습니다`,
  "finding.more_managers": () => "매니저가 3대면 1대, 5대면 2대를 잃어도 견딥니다. 매니저를 세 영역에 나누어 두세요",
  "finding.needs_manager": ({ service }) =>
    `${josa(service, "이/가")} 매니저가 아닌 노드에서 실행될 수 있습니다. Traefik은 그런 노드의 소켓에서 경로를 찾지 못합니다`,
  "finding.leaves_volume": ({ service, volume }) =>
    `${josa(service, "이/가")} 다른 노드로 옮겨 가면 빈 볼륨 ${volume}에서 시작합니다`,
  "finding.splits_volume": ({ service, volume }) =>
    `${service}의 태스크는 노드마다 다른 볼륨 ${josa(volume, "을/를")} 쓰고, 옮겨 간 태스크는 데이터를 두고 갑니다`,
  "finding.needs_path": ({ service, path }) =>
    `${josa(service, "은/는")} ${josa(path, "이/가")} 없는 노드에서 시작하지 못합니다`,
  "finding.for_lack_of": ({ what, variables }) =>
    `${say(what)}. 변수 ${list(variables)}에 값이 없기 때문일 수도 있습니다`,
  "finding.if_label_is_shared": ({ what }) => `${say(what)}. 그 레이블이 있는 노드가 몇 대인지에 달려 있습니다`,
  "finding.refused": ({ error }) => `docker가 스택을 거부합니다: ${error}`,
  "finding.not_checked": ({ error }) => `모의 배포가 실패해서 스택을 검사하지 못했습니다: ${error}`,
  "finding.port_conflict": ({ service, port, file }) =>
    `${service}의 포트 ${port}번은 ${file}에서도 공개합니다. 두 스택은 한 스웜에서 실행할 수 없어 따로 검사했습니다`,
  "finding.router_conflict": ({ service, router, file }) =>
    `${service}의 라우터 ${josa(router, "은/는")} ${file}에도 있습니다. 두 스택은 Traefik을 함께 쓸 수 없어 따로 검사했습니다`,
  "finding.unused_ignore": ({ kind }) =>
    `이 주석은 ${josa(kind, "을/를")} 무시하지만 그 줄이나 서비스에 그런 문제가 없습니다`,
  "finding.hint": ({ text }) => text,
  "finding.create_config": () =>
    "파일을 만드세요. 배포할 때 만들어지는 파일이라면 이 줄에 `# swarmlab: ignore refused`를 적으세요",
  "finding.run_on_managers": () => "제약 조건 `node.role==manager`를 추가하세요",
  "finding.keep_with_data": () =>
    "제약 조건으로 서비스를 데이터가 있는 노드에 고정하거나, 모든 노드가 접근할 수 있는 스토리지를 쓰세요",
  "finding.one_writer": () => `${code("order: stop-first")}로 업데이트하고, 스토리지가 두 번째 쓰기를 막게 하세요`,
  "finding.lock_storage": () => "스토리지나 프로그램이 두 번째 쓰기를 막게 하세요",
  "finding.awaits_health": ({ interval_ns }) =>
    `새 태스크가 첫 헬스 체크까지 ${duration(interval_ns)} 동안 기다리며, 그때까지 요청을 받지 않습니다`,
  "finding.replicas_share_data": ({ service, storage }) =>
    `데이터베이스 ${service}의 두 태스크가 ${storage}에 동시에 쓸 수 있습니다`,
  "finding.services_share_data": ({ service, other, storage }) =>
    `데이터베이스 ${service}, ${other} 둘 다 ${storage}에 쓸 수 있습니다`,
  "finding.no_window": ({ service, attempts }) =>
    `${service}: ${code("max_attempts")}에 ${code("window")}가 없어서 태스크는 통틀어 ${attempts}번만 재시작됩니다`,
  "finding.overcommitted": ({ node, limits, memory }) =>
    `${node}의 메모리 제한 합계는 ${limits}인데 메모리는 ${memory}입니다`,
  "finding.nothing_reserved": () => "예약이 없어서 스케줄러가 한 노드에 태스크를 얼마든지 놓습니다",
  "finding.add_start_period": () =>
    `5초마다 검사하는 ${code("start_period")}를 추가하거나 ${code("interval")}을 줄이세요`,
  "finding.set_variable": ({ variable }) => `${code("environment")}에 ${variable} 또는 ${variable}_FILE을 설정하세요`,
  "finding.retry_at_start": () => "프로그램이 기다리거나 재시도하게 하고, 재시작 횟수를 제한하지 마세요",
  "finding.own_volume": () => "데이터베이스마다 레플리카 하나와 전용 볼륨을 주세요",
  "finding.keep_volume": () => "이름 있는 볼륨의 이름을 유지하거나, 배포 전에 데이터를 복사하세요",
  "finding.other_major_version": ({ service, new: next, old }) =>
    `PostgreSQL ${next}은(는) 버전 ${old}의 데이터를 열 수 없어서 ${service}이(가) 종료됩니다`,
  "finding.migrate_data": () => "메이저 버전을 유지하거나, 먼저 `pg_upgrade`나 덤프로 데이터를 옮기세요",
  "finding.share_network": () => "두 서비스를 같은 네트워크에 두거나, `depends_on`과 변수에서 그 이름을 지우세요",
  "finding.copy_data_first": ({ advice }) =>
    `${say(advice)}. 데이터는 태스크를 따라 다른 노드나 볼륨으로 옮겨지지 않으므로 먼저 복사하세요`,
  "finding.stated_data_lost": ({ task }) => `${task}의 데이터는 유지되는 마운트에 없어서 컨테이너와 함께 사라졌습니다`,
  "finding.on_condition": ({ condition, advice }) => `${say(condition)}, ${say(advice)}`,
  "finding.both_conditions": ({ first, second }) => `${say(first)}, 그리고 ${say(second)}`,
  "finding.once_data_is_saved": ({ service }) => `${service}의 데이터가 이름 있는 볼륨에 있거나 사라져도 된다면`,
  "finding.if_mount_holds_data": ({ service }) => `${service}의 모든 데이터가 실제로 마운트에 있다면`,
  "finding.if_nothing_is_kept": ({ service }) => `${service} 서비스가 메모리나 디스크에 아무것도 보관하지 않는다면`,
  "finding.once_pinned": ({ service }) => `${service} 서비스를 데이터가 있는 노드에 고정했다면`,
  "finding.if_one_node_fits": ({ service }) => `${service}의 제약 조건을 만족하는 노드가 하나뿐이라면`,
  "finding.once_node_is_active": ({ service }) => `${service}의 노드가 더 이상 일시 중지 상태가 아니라면`,
  "finding.once_hostname_is_fixed": ({ service }) =>
    `${service} 서비스의 ${code("hostname")}을 데이터를 기록할 때의 값으로 고정했다면`,
  "finding.ask_what_is_kept": ({ service }) =>
    `${service} 서비스가 메모리나 디스크에 무언가를 보관하나요? 아니라면 ${code("workloads")}에 ${code("keeps-nothing")}을 적으세요. 그러면 ${code("check")}가 레플리카 둘을 시험합니다`,
  "finding.fails_by_chance": ({ service, count, total, problem }) =>
    `${service}의 결과는 우연에 좌우됩니다. 추가 실행 ${total}번 중 ${count}번 문제가 생깁니다(${say(problem)})`,
  "finding.passes_by_chance": ({ service, count, total }) =>
    `${service}의 결과는 우연에 좌우됩니다. 추가 실행 ${total}번 중 ${count}번은 문제가 없습니다`,
  "finding.ignored_key": ({ service, key }) => `스웜에서 docker는 ${service}의 ${code(key)} 키를 무시합니다`,
  "finding.ignored_spread": ({ service, spread }) => `스웜은 ${service}의 분산 기준(${spread})을 무시합니다`,
  "finding.open_port": ({ service }) =>
    `docker는 ${service}의 포트에 적힌 주소를 무시하므로 그 포트는 모든 주소(0.0.0.0)에서 열립니다`,
  "finding.random_network": ({ service }) =>
    `Traefik은 ${service}의 네트워크 중 하나를 무작위로 고르는데, 그중에는 Traefik이 닿지 못하는 것이 있습니다`,
  "finding.mixed_labels": ({ service }) =>
    `${service}에 ${code("traefik.docker.*")}와 ${code("traefik.swarm.*")} 레이블이 모두 있어 최신 Traefik은 이 서비스를 건너뜁니다`,
  "finding.no_socket": ({ service }) => `${service}에 Docker 소켓이 없어 레이블에서 경로를 찾지 못합니다`,
  "finding.may_be_too_new": ({ service, image, version, path }) =>
    `${service}의 ${image} 이미지에 버전이 없습니다. 버전 ${version}부터는 볼륨이 ${path}에 없으면 종료됩니다`,
  "finding.do_without_key": () => "그 키 없이도 서비스가 동작하는지 확인하세요",
  "finding.spread_over_label": () => "`node.labels.NAME` 또는 `engine.labels.NAME` 형식으로 쓰세요",
  "finding.unpublish_port": () => "포트를 빼고 오버레이 네트워크로 접근하거나, 노드 앞단에서 포트를 차단하세요",
  "finding.name_network": () =>
    "공유 네트워크의 전체 이름을 `traefik.swarm.network` 레이블에 쓰세요. 예전 Traefik에서는 `traefik.docker.network`입니다",
  "finding.keep_swarm_labels": () => "`traefik.swarm.*` 레이블만 남기세요",
  "finding.mount_socket": () => "/var/run/docker.sock을 마운트하거나 소켓 프록시의 `endpoint`를 지정하세요",
  "finding.write_version": () => "실행 중인 버전을 태그에 쓰세요",
  "finding.if_path_is_shared": ({ what, shared_path }) =>
    `${say(what)}. 노드들이 ${shared_path} 경로를 공유하는 경우에 그렇습니다`,
  "finding.unless_data_is_moved": ({ what }) => `${say(what)}. 설정으로 데이터를 다른 마운트에 두었다면 괜찮습니다`,
  "finding.add_window": () => `${code("max_attempts")}를 빼세요. ${code("window")}는 실패가 드물 때만 돕습니다`,
  "finding.reserve": () => `태스크에 필요한 양을 ${code("deploy.resources.reservations")}에 적으세요`,
  "finding.have_key": () => "매니저를 재부팅할 때마다 잠금 해제 키를 준비해 두세요",
  "finding.see_failed_tasks": () =>
    `${code("docker service ps --no-trunc")}로 새 태스크가 실패한 이유를 볼 수 있습니다`,
  "check.served": ({ service }) => `${josa(service, "이/가")} 언제나 서비스됩니다`,
  "check.alone": ({ service }) => `${josa(service, "은/는")} 동시에 두 번 실행되지 않습니다`,
  "check.recovers": ({ service }) => `${josa(service, "이/가")} 결국 다시 실행됩니다`,
  "check.updated": ({ service }) => `${service} 업데이트가 끝까지 진행됩니다`,
  "check.answered": ({ client }) => `${client}의 요청이 장애 때문에 실패하지 않습니다`,
  "check.keeps_data": ({ service }) => `${josa(service, "이/가")} 데이터를 잃지 않습니다`,
  "check.share_data": () =>
    "데이터가 한 노드에 있습니다. 공유 스토리지나 프로그램 자체의 복제가 있어야 다른 노드가 서비스할 수 있습니다",
  "check.allow_more_nodes": () => "태스크가 한 노드에 모인다면 노드를 더 허용하고 `max_replicas_per_node`를 설정하세요",
  "check.spread_replicas": () => "레플리카를 여러 노드에 두면 서비스가 계속됩니다",
  "check.refuse_second": () =>
    "스웜은 닿지 않는 태스크를 멈추지 못합니다. 데이터를 보관하는 쪽에서 두 번째 태스크를 거부해야 합니다",
  "check.continue_update": () =>
    "서비스를 업데이트하면 계속됩니다. --update-failure-action과 --update-max-failure-ratio를 쓰면 저절로 계속됩니다",
  "check.retry_in_deployment": () => "클라이언트가 다시 시도하게 하세요",
  "check.retry_requests": () => "클라이언트가 다시 시도하거나, 로드 밸런서가 노드의 상태를 확인하게 하세요",
  "check.running_and_serving": () =>
    "`running`은 docker처럼 연결이 끊긴 노드의 태스크도 세고, `serving`은 실제로 실행 중인 컨테이너만 셉니다",
  "check.nobody_serves": ({ lasting_ns }) => `${duration(lasting_ns)} 동안 응답하는 태스크가 없습니다`,
  "check.nobody_serves_to_end": ({ lasting_ns }) =>
    `실행이 끝날 때까지 최소 ${duration(lasting_ns)} 동안 응답하는 태스크가 없습니다`,
  "check.seen_to_end": ({ seen, lasting_ns }) => `실행이 끝날 때까지 최소 ${duration(lasting_ns)} 동안 ${say(seen)}`,
  "check.seen_for": ({ seen, lasting_ns }) => `${duration(lasting_ns)} 동안 ${say(seen)}`,
  "check.update_state": ({ state }) => state,
  "check.requests_fail": ({ failed, sent }) => `요청 ${sent}건 중 ${failed}건이 실패합니다`,
  "check.node_fails": ({ node }) => `${node}에 장애가 납니다`,
  "check.any_process_ends": () => "태스크의 프로세스가 종료됩니다",
  "check.nothing": () => "장애 없음",
  "check.power": ({ subjects }) => `${anyOf(subjects)}의 전원이 꺼집니다`,
  "check.zone": ({ subjects }) => `${anyOf(subjects)} 레이블이 있는 모든 노드의 전원이 꺼집니다`,
  "check.network": ({ subjects }) => `${josa(anyOf(subjects), "이/가")} 네트워크에서 분리됩니다`,
  "check.engine": ({ subjects }) => `${anyOf(subjects)}의 엔진이 강제 종료됩니다`,
  "check.freeze": ({ subjects }) => `${anyOf(subjects)}의 엔진이 멈춥니다`,
  "check.process": ({ subjects }) => `${anyOf(subjects)}의 프로세스가 끝납니다`,
  "check.stop": ({ subjects }) => `${anyOf(subjects)}의 엔진이 종료됩니다`,
  "check.data": ({ subjects }) => `${anyOf(subjects)}의 데이터 경로가 차단됩니다`,
  "check.gossip": ({ subjects }) => `${anyOf(subjects)}의 gossip이 차단됩니다`,
  "check.unhealthy": ({ subjects }) => `${anyOf(subjects)}의 헬스 체크가 실패합니다`,
  "proxy.no_option": ({ version, option }) => `Traefik ${version}에는 ${option} 옵션이 없습니다`,
  "proxy.no_field": ({ service, label }) => `${service}: 알 수 없는 ${label} 레이블 때문에 Traefik이 건너뜁니다`,
  "proxy.defined_twice": ({ router, service, other }) => `${service}, ${other}의 ${router} 라우터 정의가 서로 다릅니다`,
  "proxy.bad_rule": ({ router, version }) => `Traefik ${version}에서는 ${router} 라우터의 규칙을 읽을 수 없습니다`,
  "proxy.no_entry_point": ({ router, name }) => `${router} 라우터에 필요한 ${name} 엔트리포인트가 없습니다`,
  "proxy.no_middleware": ({ router, name }) => `${router} 라우터에 필요한 ${name} 미들웨어가 없습니다`,
  "proxy.no_service": ({ router, name }) => `${router} 라우터에 필요한 ${name} 서비스가 없습니다`,
  "proxy.several_services": ({ router }) => `${router} 라우터가 어느 서비스를 쓸지 지정하지 않았습니다`,
  "proxy.only_tls": ({ router }) => `${router} 라우터는 80번 포트에서 TLS만 받습니다`,
  "proxy.on_worker": ({ node }) => `매니저가 아닌 ${node}의 소켓으로는 Traefik이 경로를 찾지 못합니다`,
  "proxy.too_old": ({ node }) => `${node}의 엔진은 2.11.31 또는 3.6.1 이전의 Traefik을 거부합니다`,
  "proxy.not_read": ({ service }) =>
    `${service}의 레이블을 읽는 Traefik이 없습니다. ${code("traefik.enable")}, 프로바이더와 그 제약 조건을 확인하세요`,
  "proxy.no_traefik": () => "Traefik을 실행하는 서비스가 없습니다",
  "proxy.other_network": ({ service }) =>
    `Traefik이 ${josa(service, "을/를")} 호출하는 네트워크에 연결되어 있지 않습니다`,
  "proxy.container_labels": ({ service }) =>
    `${service}의 레이블은 컨테이너에 있지만 Traefik은 ${code("deploy")} 아래의 레이블을 읽습니다`,
  "proxy.no_replicas": ({ service }) => `${service}의 레플리카가 0개입니다`,
  "proxy.gone": ({ port, service }) => `${port}번 포트가 더 이상 ${service}에 연결되지 않습니다`,
  "proxy.syntax": ({ place }) => `nginx 구문 오류: ${place}`,
  "proxy.arguments": ({ directive }) =>
    `nginx가 ${code(directive)}의 인자를 거부합니다. ${code(";")}이 빠졌을 수 있습니다`,
  "proxy.misplaced": ({ directive, block }) => `nginx의 ${block} 블록에는 ${code(directive)} 지시어를 쓸 수 없습니다`,
  "proxy.no_events": () => `nginx에는 ${code("events")} 블록이 필요합니다`,
  "proxy.no_resolver": ({ host }) => `nginx에 ${host} 이름을 조회할 ${code("resolver")}가 없습니다`,
  "check.reboots": ({ subjects }) => `${josa(anyOf(subjects), "이/가")} 재부팅됩니다`,
  "check.is_updated": ({ subjects }) => `${josa(anyOf(subjects), "이/가")} 업데이트됩니다`,
  "check.gets_bad_release": ({ subjects }) => `${anyOf(subjects)}에 잘못된 릴리스가 배포됩니다`,
  "release.updated": ({ services }) => `${josa(say(services), "이/가")} 업데이트됩니다`,
  "release.get_bad_release": ({ services, defect }) => `${say(services)}에 잘못된 릴리스(${say(defect)})가 배포됩니다`,
  "release.exits_at_start": () => "시작하자마자 종료됨",
  "release.exits_after": ({ after_ns }) => `${duration(after_ns)} 뒤 종료됨`,
  "release.cannot_pull": () => "내려받을 수 없음",
  "release.never_healthy": () => "끝내 정상이 되지 않음",
  "release.by_failure_action": ({ action }) => `실패 시 동작이 ${code(action)}입니다`,
  "release.by_ratio": ({ ratio }) => `제때 실패한 새 태스크의 비율이 ${code("max_failure_ratio")}(${ratio}) 이내입니다`,
  "release.by_monitor": ({ monitor_ns }) =>
    `새 태스크가 모니터링 기간(${duration(monitor_ns)})이 지난 뒤에야 실패합니다`,
  "release.by_no_health_check": () => "새 태스크가 응답하지 않는다는 것을 알려 줄 헬스 체크가 없습니다",
  "release.by_waiting": () => "업데이트가 시작되지 않는 새 태스크를 기다립니다",
  "release.not_rolled_back": ({ services, why }) =>
    `스웜이 ${josa(say(services), "을/를")} 롤백하지 않는 이유: ${say(why)}`,
  "release.counted_as_complete": () => "완료로 취급됨",
  "release.down_until_rollback": ({ services }) => `${say(services)} 롤백할 때까지 중단`,
  "release.survives": ({ service }) => `${josa(service, "이/가")} 잘못된 릴리스를 견딥니다`,
  "release.stays_down": ({ service, why }) =>
    `${josa(service, "이/가")} 직접 롤백할 때까지 중단됩니다. 스웜이 롤백하지 않는 이유: ${say(why)}`,
  "release.keeps_going_down": ({ service, why }) =>
    `${josa(service, "이/가")} 직접 롤백할 때까지 거듭 중단됩니다. 스웜이 롤백하지 않는 이유: ${say(why)}`,
  "release.down_before_rollback": ({ service, lasting_ns }) =>
    `${josa(service, "이/가")} 롤백되기 전에 ${duration(lasting_ns)} 동안 중단됩니다`,
  "release.down_after_rollback": ({ service }) => `${josa(service, "이/가")} 롤백된 뒤에도 계속 중단됩니다`,
  "release.stays_up": ({ service, why }) => `${josa(service, "이/가")} 동작하지만 롤백되지 않습니다. 이유: ${say(why)}`,
  "release.set_rollback": () => `${code("failure_action: rollback")}을 설정하세요`,
  "release.add_health_check": () =>
    "잠깐만 실행되는 새 태스크 때문에 이전 태스크가 중지되지 않도록 헬스 체크를 추가하세요",
  "release.update_column": () => "업데이트",
  "release.bad_release_column": () => "잘못된 릴리스",
  "release.cell_down_until_rollback": () => "롤백할 때까지 중단",
  "release.cell_rolled_back": () => "롤백됨",
  "release.cell_down_and_rolled_back": ({ lasting_ns }) => `${duration(lasting_ns)} 중단, 롤백됨`,
  "release.cell_paused": () => "정상, 일시 중지됨",
  "release.cell_stuck": () => "정상, 진행 멈춤",
  "release.cell_not_rolled_back": () => "정상, 롤백되지 않음",
  "service_table.nothing_fails": () => "장애 없음",
  "service_table.crash": () => "노드 전원 꺼짐",
  "service_table.zone": () => "영역 전원 꺼짐",
  "service_table.cut_off": () => "노드 분리",
  "service_table.engine_fails": () => "Docker 멈춤 또는 강제 종료",
  "service_table.cut_off_or_hangs": () => "노드 분리 또는 멈춤",
  "service_table.killed": () => "프로세스 강제 종료",
  "service_table.unhealthy": () => "헬스 체크 실패",
  "service_table.killed_or_unhealthy": () => "강제 종료 또는 헬스 체크 실패",
  "service_table.reboot": () => "노드 재부팅",
  "service_table.engine_stops": () => "Docker 정지",
  "service_table.reboot_or_stop": () => "노드 재부팅 또는 Docker 정지",
  "service_table.several": () => "여러 장애",
  "service_table.not_tested": () => "시험하지 않음",
  "service_table.meant_to_end": () => "끝나는 작업",
  "service_table.up": () => "정상",
  "service_table.loses_requests": () => "동작하나 일부 요청 실패",
  "service_table.update_stops": () => "업데이트 중단",
  "service_table.rarely_down": ({ lasting_ns }) => `드물게 ${duration(lasting_ns)} 중단`,
  "service_table.down": ({ lasting_ns }) => `${duration(lasting_ns)} 중단`,
  "service_table.loses_tasks": () => "태스크를 잃을 수 있음",
  "service_table.down_until_repair": () => "복구될 때까지 중단",
  "service_table.stays_down": () => "계속 중단될 수 있음",
  "service_table.never_starts": () => "시작되지 않음",
  "service_table.and_runs_twice": ({ harm }) => `${say(harm)}, 중복 실행`,
  "service_table.no_data": () => "없음",
  "service_table.unknown_data": () => "알 수 없음",
  "service_table.shared_data": () => "공유됨",
  "service_table.kept_data": () => "같은 노드에 유지",
  "service_table.data_per_node": () => "노드마다 따로",
  "service_table.data_at_risk": () => "이전 노드에 남을 수 있음",
  "service_table.data_left_behind": () => "이전 노드에 남음",
  "service_table.data_lost": () => "사라짐",
  "check.failures": ({ first, others }) => `${say(first)}, ${say(others)}`,
  "check.at": ({ at }) => `${at}에`,
  "check.subject_at": ({ subject, at }) => `${subject}, ${at}에`,
  "check.seed": ({ seed }) => `시드 ${seed}`,
  "check.runs_without_failure": ({ runs }) => `장애 없이 ${runs}번 실행`,
  "check.runs": ({ runs, single, lasting_ns }) =>
    `${runs}번 실행, 그중 ${single}번은 ${duration(lasting_ns)} 동안 장애 하나`,
  "check.sampled": ({ runs, possible }) => `${say(runs)} (가능한 ${possible}가지 중에서 추출)`,
  "check.with_several": ({ runs, several }) => `${say(runs)}, ${several}번은 장애 여러 개`,

  "compare.running_tasks": () => "실행 중인 태스크",
  "compare.tasks_on": () => "태스크 위치",
  "compare.short_of_tasks": () => "태스크가 부족한 시간",
  "compare.fewest_tasks": () => "가장 적었을 때의 태스크",
  "compare.last_update": () => "마지막 업데이트",
  "compare.failed_requests": () => "실패한 요청",
  "compare.latency": () => "99%의 응답 시간",
  "compare.expected": () => "기대",
  "compare.notice": () => "알림",
  "compare.finding": () => "발견 사항",
  "compare.fails": ({ seen }) => `✗ ${say(seen)}`,
  "compare.value": ({ value }) => value,
  "compare.duration": ({ duration_ns }) => duration(duration_ns),
  "compare.count_of": ({ count, all }) => `${all} 중 ${count}`,
  "compare.not_ended": () => "끝나지 않음",
  "compare.not_judged": () => "판정 안 됨",

  "expect.with_unavailable": ({ seen, count }) => `${say(seen)} (실행 중이지만 응답할 수 없는 태스크 ${count}개)`,
  "cause.quorum_stays_lost": ({ left, total, needed }) =>
    `쿼럼을 잃었습니다 (매니저 ${total}대 중 ${left}대 남음, ${needed}대 필요)`,
  "cause.until_only_node": ({ node, task, error }) =>
    `${josa(task, "이/가")} "${error}" 상태로 대기하다가 ${josa(node, "이/가")} 돌아올 때까지`,
  "cause.until_stop_timeout": ({ task }) => `매니저가 ${task}의 이전 컨테이너를 더 기다리지 않을 때까지`,
  "cause.until_event": ({ event }) => `${say(event)}까지`,
  "cause.which": ({ wait, state }) => `${say(wait)} (${say(state)})`,
  "cause.had_wrong_port": () => "공개 포트의 대상 포트에서 연결을 받지 않음",
  "cause.was_pending": ({ error }) => `"${error}" 상태로 대기`,
  "cause.was_given_up": ({ policy }) => `재시작되지 않음. ${say(policy)}`,
  "cause.was_unreachable": () => "닿을 수 없었음",
  "timetable.the_leader": () => "리더",
  "timetable.node_of": ({ task }) => `${task}의 노드`,
  "timetable.nodes_of": ({ service }) => `${service}의 모든 노드`,
  "timetable.all_managers": () => "모든 매니저",
  "timetable.all_workers": () => "모든 워커",
  "timetable.nodes_with": ({ condition }) => `${condition}인 노드`,
  "timetable.drained": ({ nodes }) => `${josa(say(nodes), "이/가")} 드레인됩니다`,
  "timetable.activated": ({ nodes }) => `${josa(say(nodes), "이/가")} 다시 활성화됩니다`,
  "timetable.shut_down": ({ nodes }) => `${josa(say(nodes), "이/가")} 종료를 시작합니다`,
  "timetable.off": ({ nodes }) => `${josa(say(nodes), "이/가")} 꺼집니다`,
  "timetable.lose_power": ({ nodes }) => `${say(nodes)}의 전원이 끊깁니다`,
  "timetable.come_back": ({ nodes }) => `${josa(say(nodes), "이/가")} 돌아옵니다`,
  "timetable.join": ({ nodes }) => `${josa(say(nodes), "이/가")} 스웜에 참여합니다`,
  "timetable.lose_disks": ({ nodes }) => `${josa(say(nodes), "이/가")} 디스크를 잃습니다`,
  "timetable.engines_stop": ({ nodes }) => `${say(nodes)}의 엔진이 멈춥니다`,
  "timetable.engine_killed": ({ nodes }) => `${say(nodes)}의 엔진이 강제 종료됩니다`,
  "timetable.engine_hangs": ({ nodes }) => `${say(nodes)}의 엔진이 응답하지 않습니다`,
  "timetable.agent_hangs": ({ nodes }) => `${say(nodes)}의 에이전트가 응답하지 않습니다`,
  "timetable.engine_continues": ({ nodes }) => `${say(nodes)}의 엔진이 다시 동작합니다`,
  "timetable.killed": ({ task }) => `${task} 태스크가 강제 종료됩니다`,
  "timetable.falls_ill": ({ task }) => `${task} 태스크가 비정상이 됩니다`,
  "timetable.cut_off": ({ nodes }) => `${josa(say(nodes), "이/가")} 네트워크에서 분리됩니다`,
  "timetable.muted": ({ nodes }) => `${say(nodes)}의 메시지가 도착하지 않습니다`,
  "timetable.overlay_blocked": ({ nodes }) => `${say(nodes)}의 오버레이 트래픽이 차단됩니다`,
  "timetable.gossip_blocked": ({ nodes }) => `${say(nodes)}의 gossip이 차단됩니다`,
  "timetable.slow": ({ nodes, latency_ns }) => `${say(nodes)} 사이의 지연이 ${duration(latency_ns)}로 바뀝니다`,
  "timetable.fast": ({ nodes }) => `${say(nodes)} 사이의 지연이 평소대로 돌아옵니다`,
  "timetable.healed": () => "네트워크가 복구됩니다",
  "timetable.pushed": ({ image }) => `${image}의 새 빌드가 푸시됩니다`,
  "timetable.calls": ({ service, upstreams }) => `${service} 서비스가 ${upstreams} 호출을 시작합니다`,
  "timetable.interrupted": ({ nodes }) => `${say(nodes)}에서 Ctrl-C를 누릅니다`,
  "timetable.reboot": ({ nodes }) => `${josa(say(nodes), "이/가")} 재부팅합니다`,
  "timetable.runs": ({ command }) => `${code(command)} 명령을 실행합니다`,
  "timetable.run_on": ({ nodes, command }) => `${say(nodes)}에서 ${code(command)} 명령을 실행합니다`,
  "timetable.and_fails": ({ step }) => `${say(step)}. 이 명령은 실패합니다`,
  "timetable.registries_away": () => "레지스트리가 멈춥니다",
  "timetable.registries_back": () => "레지스트리가 돌아옵니다",
  "timetable.registry_away": ({ host }) => `${host} 레지스트리가 멈춥니다`,
  "timetable.registry_back": ({ host }) => `${host} 레지스트리가 돌아옵니다`,
  "timetable.idle_step": ({ why }) => `이 단계는 아무것도 바꾸지 않습니다: ${say(why)}`,
  "timetable.no_manager_left": () => "남은 매니저가 없어 쿼럼을 잃습니다",
  "timetable.quorum_lost": ({ needed, total, left }) =>
    `매니저 ${total}대 중 ${needed}대가 필요한데 ${left}대만 남아 쿼럼을 잃습니다`,
  "timetable.quorum_back": () => "쿼럼은 돌아왔지만 아직 리더가 없습니다",
  "timetable.leader_lost": () => "스웜에 리더가 없습니다",
  "timetable.lead": ({ nodes }) => `${josa(say(nodes), "이/가")} 리더가 됩니다`,
  "timetable.marked_down": ({ nodes }) => `${josa(say(nodes), "이/가")} 다운으로 표시됩니다`,
  "timetable.miss_heartbeats": ({ nodes }) =>
    `${josa(say(nodes), "이/가")} 제때 매니저에 연결하지 못해 다운으로 표시됩니다`,
  "timetable.ready_again": ({ nodes }) => `${josa(say(nodes), "이/가")} 다시 Ready가 됩니다`,
  "timetable.booted": ({ nodes }) => `${josa(say(nodes), "이/가")} 다시 켜집니다`,
  "timetable.locked": ({ nodes }) => `${josa(say(nodes), "이/가")} 잠겨 있습니다`,
  "timetable.expired": ({ nodes }) => `${say(nodes)}의 인증서가 만료되었습니다`,
  "timetable.stranded": ({ nodes }) => `${josa(say(nodes), "이/가")} 매니저를 찾지 못합니다`,
  "timetable.update_begins": ({ services }) => `${say(services)} 업데이트가 시작됩니다`,
  "timetable.update_paused": ({ services }) => `스웜이 ${say(services)} 업데이트를 일시 중지합니다`,
  "timetable.update_complete": ({ services }) => `${say(services)} 업데이트가 끝납니다`,
  "timetable.rollback_begins": ({ services }) => `스웜이 ${say(services)} 롤백을 시작합니다`,
  "timetable.rollback_paused": ({ services }) => `스웜이 ${say(services)} 롤백을 일시 중지합니다`,
  "timetable.rollback_complete": ({ services }) => `${say(services)} 롤백이 끝납니다`,
  "timetable.requests_fail": () => "요청이 실패하기 시작합니다",
  "timetable.plain": ({ names }) => `일반 컨테이너 ${say(names)}`,
  "timetable.pending": ({ tasks, error }) => `${josa(say(tasks), "이/가")} 대기합니다: ${error}`,
  "timetable.start": ({ tasks }) => `${josa(say(tasks), "이/가")} 시작됩니다`,
  "timetable.with_image": ({ start, image }) => `${image} 이미지로 ${say(start)}`,
  "timetable.on_host": ({ what, host }) => `${host}에서 ${say(what)}`,
  "timetable.after_delay": ({ start }) => `재시작 지연 후에 ${say(start)}`,
  "timetable.after_preparation": ({ start }) => `Preparing 상태로 오래 머문 뒤에 ${say(start)}`,
  "timetable.on_wrong_port": ({ start }) => `${say(start)}. 하지만 대상 포트에서 연결을 받지 않습니다`,
  "timetable.pass_checks": ({ tasks }) => `${josa(say(tasks), "이/가")} 헬스 체크를 통과합니다`,
  "timetable.listen": ({ tasks }) => `${josa(say(tasks), "이/가")} 연결을 받기 시작합니다`,
  "timetable.serve": ({ tasks }) => `${josa(say(tasks), "이/가")} 요청에 응답합니다`,
  "timetable.told_to_stop": ({ tasks }) => `${josa(say(tasks), "이/가")} 중지 지시를 받습니다`,
  "timetable.unhealthy": ({ tasks }) => `${josa(say(tasks), "이/가")} 비정상입니다`,
  "timetable.paused": ({ tasks }) => `${josa(say(tasks), "이/가")} 일시 중지됩니다`,
  "timetable.out_of_reach": ({ tasks }) => `${josa(say(tasks), "이/가")} 연결되지 않은 채 계속 실행됩니다`,
  "answer.and": ({ first, second }) => `${say(first)} 및 ${say(second)}`,
  "timetable.stop": ({ tasks }) => `${josa(say(tasks), "이/가")} 중지됩니다`,
  "timetable.stop_as_unhealthy": ({ tasks }) => `${josa(say(tasks), "이/가")} 헬스 체크에 실패해 중지됩니다`,
  "timetable.evicted": ({ tasks }) => `노드가 더는 조건에 맞지 않아 ${josa(say(tasks), "이/가")} 중지됩니다`,
  "timetable.exit": ({ tasks }) => `${josa(say(tasks), "이/가")} 종료됩니다`,
  "timetable.exit_with_zero": ({ tasks }) => `${josa(say(tasks), "이/가")} 코드 0으로 종료됩니다`,
  "timetable.fail": ({ tasks, error }) => `${josa(say(tasks), "이/가")} 실패합니다: "${error}"`,
  "timetable.rejected": ({ tasks, error }) => `${josa(say(tasks), "이/가")} 시작하지 못합니다: "${error}"`,
  "timetable.with_reason": ({ event, reason }) => `${say(event)} (${say(reason)})`,
  "timetable.repeated_once": ({ end }) => `${say(end)}. 대체 태스크 1개도 마찬가지입니다`,
  "timetable.repeated": ({ end, count, period_ns }) =>
    `${say(end)}. 대체 태스크 ${count}개도 약 ${duration(period_ns)}마다 마찬가지입니다`,
  "timetable.same": ({ tasks }) => `${say(tasks)}도 마찬가지입니다`,
  "timetable.same_as": ({ tasks, model }) => `${say(tasks)}도 ${josa(model, "과/와")} 마찬가지입니다`,
  "timetable.keep_restarting": ({ tasks }) => `${say(tasks)}의 재시작이 계속 반복됩니다`,
  "timetable.more": ({ tasks }) => `${say(tasks)}에 변화가 더 있습니다`,
  "timetable.more_with_image": ({ tasks, image }) =>
    `${say(tasks)}에 변화가 더 있고, 한 태스크는 ${image} 이미지로 시작됩니다`,
  "timetable.cut": ({ count }) => `… (${count}줄 생략)`,
  "timetable.end_unknown": () => "사건이 너무 많아 알 수 없습니다",
  "timetable.clauses": ({ first, rest }) => `${say(first)}. ${say(rest)}`,
  "timetable.still_running": ({ tasks }) => `${josa(say(tasks), "은/는")} 포기되었지만 아직 실행 중입니다`,
  "timetable.not_replaced": ({ tasks }) => `${josa(say(tasks), "은/는")} 교체되지 않습니다`,
  "timetable.removed": ({ tasks }) => `${josa(say(tasks), "이/가")} 제거됩니다`,
  "timetable.looping": ({ tasks }) => `${josa(say(tasks), "이/가")} 거듭 재시작됩니다`,
  "timetable.running_twice": ({ tasks }) => `${josa(say(tasks), "이/가")} 두 곳에서 실행 중입니다`,
  "timetable.still_new": ({ tasks }) => `${josa(say(tasks), "은/는")} 아직 New 상태입니다`,
  "timetable.still_paused": ({ tasks }) => `${josa(say(tasks), "은/는")} 아직 일시 중지 상태입니다`,
  "timetable.still_pending": ({ tasks }) => `${josa(say(tasks), "은/는")} 아직 대기 중입니다`,
  "timetable.stuck": ({ services }) => `${say(services)} 업데이트가 멈춰 있습니다`,
  "timetable.untouched": ({ tasks }) => `${josa(say(tasks), "은/는")} 그대로입니다`,
  "timetable.many_untouched": ({ count }) => `태스크 ${count}개는 그대로입니다`,
  "timetable.running_images": ({ service, images }) => `실행 중인 ${service} 태스크의 이미지: ${say(images)}`,
  "timetable.back_unnoticed": ({ nodes }) => `${josa(say(nodes), "이/가")} 다운으로 표시되기 전에 돌아왔습니다`,
  "timetable.back_empty": ({ nodes }) => `${josa(say(nodes), "이/가")} 태스크 없이 돌아왔습니다`,
  "timetable.listed_down": ({ nodes }) => `${josa(say(nodes), "은/는")} 목록에 Down으로 나옵니다`,
  "timetable.unlisted": ({ nodes }) => `${josa(say(nodes), "은/는")} 목록에서 사라졌습니다`,
  "timetable.unreachable": ({ nodes }) => `${say(nodes)}에 연결할 수 없습니다`,
  "timetable.volume": ({ volume, node }) => `${node}의 ${volume} 볼륨`,
  "timetable.still_there": ({ volumes }) => `${josa(say(volumes), "은/는")} 남아 있습니다`,
  "timetable.requests_failed": ({ failed, sent }) => `요청 ${sent}건 중 ${failed}건이 실패했습니다`,
  "timetable.others": ({ count }) => `그 밖의 ${count}개`,
  "timetable.comma": ({ first, rest }) => `${say(first)}, ${say(rest)}`,
  "narration.happened": ({ event }) => HAPPENED[event.code]?.(event.args as never) ?? say(event),
  "narration.engine_started": ({ nodes }) => `${list(nodes)}에서 Docker가 다시 시작되었습니다`,
  "narration.thawed": ({ nodes }) => `${list(nodes)}의 Docker가 다시 동작합니다`,
  "narration.activated": ({ nodes }) =>
    `${list(nodes)} 노드가 다시 활성화되었지만 실행 중인 태스크는 옮겨지지 않습니다`,
  "narration.healed": () => "네트워크가 복구되었습니다",
  "narration.joined": ({ nodes }) => `${list(nodes)} 노드가 스웜에 참여했습니다`,
  "narration.marked_ready": ({ nodes }) => `${list(nodes)} 노드가 매니저에 다시 연결되었습니다`,
  "narration.leader_lost": () => "스웜이 리더를 잃었습니다",
  "narration.quorum_lost": () => "매니저들이 쿼럼을 잃었습니다",
  "narration.elected": ({ nodes }) => `${list(nodes)} 노드가 리더가 되었습니다`,
  "narration.created": ({ services }) => `${list(services)} 서비스가 생성되었습니다`,
  "narration.removed": ({ services }) => `${list(services)} 서비스가 삭제되었습니다`,
  "narration.update_began": ({ services }) => `${list(services)} 업데이트가 시작되었습니다`,
  "narration.rollback_began": ({ services }) => `${list(services)} 롤백이 시작되었습니다`,
  "narration.update_paused": ({ services }) => `매니저가 ${list(services)} 업데이트를 일시 중지했습니다`,
  "narration.update_completed": ({ services }) => `${list(services)} 업데이트가 끝났습니다`,
  "narration.rollback_completed": ({ services }) => `${list(services)} 롤백이 끝났습니다`,
  "narration.told_to_stop": ({ tasks }) => `매니저가 ${list(tasks)} 태스크에 중지를 지시했습니다`,
  "narration.given_up": ({ tasks }) => `${list(tasks)} 태스크는 포기했습니다`,
  "narration.started": ({ tasks, nodes }) => `${list(tasks)} 태스크가 ${list(nodes)}에서 시작되었습니다`,
  "narration.replaced": ({ tasks, nodes }) => `${list(tasks)}의 대체 태스크가 ${list(nodes)}에서 시작되었습니다`,
  "narration.listening": ({ tasks }) => `${list(tasks)} 태스크가 연결을 받기 시작했습니다`,
  "narration.reported_late": ({ nodes, tasks }) =>
    `${list(nodes)} 노드가 ${list(tasks)}의 이전 컨테이너를 실패로 보고했습니다`,
  "narration.refused": ({ command, nodes }) =>
    `리더가 없어 ${list(nodes)}에서 입력한 ${code(command)} 명령이 실패했습니다`,
  "narration.promoted": ({ nodes }) => `${list(nodes)} 노드가 매니저로 승격되었습니다`,
  "narration.demoted": ({ nodes }) => `${list(nodes)} 노드가 워커로 강등되었습니다`,
  "narration.relabelled": ({ nodes }) => `${list(nodes)}의 레이블이 바뀌었습니다`,
  "narration.campaigned": ({ nodes }) => `${list(nodes)} 노드가 선거를 시작하고 다른 매니저에게 표를 요청했습니다`,
  "narration.voted": ({ nodes, candidate }) => `${list(nodes)} 노드가 ${candidate}에 투표했습니다`,
  "narration.refused_vote": ({ nodes, candidate }) => `${list(nodes)} 노드가 ${candidate}에 투표하지 않았습니다`,
  "narration.assigned": ({ tasks, nodes }) => `스케줄러가 새 ${list(tasks)} 태스크를 ${list(nodes)}에 배치했습니다`,
  "narration.assigned_many": ({ count, nodes }) => `스케줄러가 새 태스크 ${count}개를 ${list(nodes)}에 배치했습니다`,
  "narration.both": ({ first, second }) => `${say(first).replace(/습니다$/, "고")}, ${say(second)}`,
  "narration.timed_out": ({ nodes }) => `하트비트가 오지 않아 리더가 ${list(nodes)} 노드를 다운으로 표시했습니다`,
  "narration.unplaced": ({ tasks }) => `스케줄러가 ${list(tasks)} 태스크에 맞는 노드를 찾지 못했습니다`,
  "narration.failed": ({ tasks }) => `${list(tasks)} 태스크가 실패했습니다`,
  "narration.won": ({ node, votes, managers }) => `${node} 노드가 ${managers}표 중 ${votes}표로 리더가 되었습니다`,
  "narration.recovered": ({ service, lasting_ns }) => `${service} 서비스가 ${duration(lasting_ns)} 만에 복구되었습니다`,
  "narration.partly_recovered": ({ service, lasting_ns }) =>
    `${service} 서비스가 ${duration(lasting_ns)} 만에 일부 요청에 다시 응답합니다`,
  "narration.out_of_reach": ({ service }) => `${service} 서비스는 실행 중이지만 접속할 수 없습니다`,
  "narration.runs_twice": ({ task }) => `이제 ${task} 태스크가 두 개 실행됩니다`,
  "narration.scaled": ({ service, before, after }) =>
    `${service}의 레플리카가 ${before}개에서 ${after}개로 바뀌었습니다`,
  "narration.down": ({ service }) => `${service} 서비스가 중단되었습니다`,
  "narration.lacks_tasks": ({ service, serving, wanted }) =>
    `${service}의 태스크 ${wanted}개 중 ${serving}개만 응답할 수 있습니다`,
  "narration.has_all_tasks": ({ service }) => `${service}의 태스크가 다시 모두 갖춰졌습니다`,
  "narration.requests_fail": () => "요청이 실패했습니다",
  "narration.requests_fail_for": ({ failure }) => `요청이 실패했습니다. ${say(failure)}`,
  "narration.requests_recovered": () => "모든 요청이 다시 응답을 받습니다",
  "narration.no_service": ({ count }) => `스웜에 노드가 ${count}개 있고, 계속 실행되는 서비스는 없습니다`,
  "narration.all_running": ({ count }) => `서비스 ${count}개의 태스크가 모두 실행 중입니다`,
  "narration.running": ({ service, wanted, running }) =>
    `${service}의 태스크 ${wanted}개 중 ${running}개가 실행 중입니다`,
  "narration.stopping": ({ state, count }) => `${say(state)}. 그 밖에 ${count}개는 아직 중지되지 않았습니다`,
  "narration.still_reported": ({ state, count }) => `${say(state)}. 하지만 Docker는 아직 ${count}개로 보고합니다`,
  "narration.more_lacking": ({ count }) => `그 밖에 서비스 ${count}개도 태스크가 부족합니다`,
  "narration.awaits_heartbeat": ({ node }) => `매니저가 ${node}의 하트비트를 기다립니다`,
  "narration.awaits_boot": ({ node }) => `${node} 노드가 시작하는 중입니다`,
  "narration.awaits_election": ({ node }) => `${node} 노드가 선거를 시작하기 전에 기다립니다`,
  "narration.awaits_restart": ({ task }) => `${task} 태스크가 재시작 지연이 끝나기를 기다립니다`,
  "narration.awaits_next_batch": ({ service }) => `${service} 업데이트가 지연 시간이 끝나기를 기다립니다`,
  "narration.awaits_monitor": ({ service }) => `매니저가 ${service}의 새 태스크가 실패하는지 지켜봅니다`,
  "narration.tie": ({ nodes }) => `${list(nodes)} 노드와 동점이며, 실제 스웜은 어느 쪽이든 고를 수 있습니다`,
  "cause.because": ({ effect, reason }) => `${say(effect)}. 원인: ${say(reason)}`,
  "cause.and": ({ first, rest }) => `${say(first)}, ${say(rest)}`,
  "cause.more_events": ({ count }) => `그 밖의 사건 ${count}개`,
  "cause.at": ({ at_ns, event }) => `${duration(at_ns)}에 ${say(event)}`,
  "cause.last_at": ({ event, at_ns }) => `${say(event)} (마지막은 ${duration(at_ns)})`,
  "cause.moved": ({ event, tasks }) => `${say(event)} (이때 ${list(tasks)} 이동)`,
  "cause.with_parts": ({ sentence, parts }) => `${say(sentence)} (${parts.map(say).join(", ")})`,
  "cause.part": ({ wait, lasting_ns }) => `${say(wait)} ${duration(lasting_ns)}`,
  "cause.was_down": ({ service, lasting_ns }) =>
    `${josa(service, "이/가")} ${duration(lasting_ns)} 동안 중단되었습니다`,
  "cause.is_down": ({ service, lasting_ns }) => `${josa(service, "이/가")} ${duration(lasting_ns)}째 중단되어 있습니다`,
  "cause.seen_from_outside": ({ outage, nodes }) => `${say(outage)} (${list(nodes)} 바깥에서 볼 때)`,
  "cause.started_late": ({ service, lasting_ns }) =>
    `${josa(service, "이/가")} 응답하기까지 ${duration(lasting_ns)} 걸렸습니다`,
  "cause.never_available": ({ service }) => `${josa(service, "은/는")} 한 번도 응답할 수 없었습니다`,
  "cause.was_short": ({ service, lasting_ns, available, desired }) =>
    `${josa(service, "은/는")} ${duration(lasting_ns)} 동안 레플리카 ${available}/${desired}개만 응답할 수 있었습니다`,
  "cause.is_short": ({ service, since_ns, available, desired }) =>
    `${josa(service, "은/는")} ${duration(since_ns)}부터 레플리카 ${available}/${desired}개만 응답할 수 있습니다`,
  "cause.update_stuck": ({ service }) => `${service} 업데이트가 멈춰 있습니다`,
  "cause.update_paused": ({ service }) => `${service} 업데이트가 일시 중지되었습니다`,
  "cause.update_rolled_back": ({ service }) => `${service} 업데이트가 롤백되었습니다`,
  "cause.leader_was_lost": ({ lasting_ns }) =>
    `매니저들이 리더를 잃은 것을 알아채고 리더를 선출하기까지 ${duration(lasting_ns)} 걸렸습니다`,
  "cause.quorum_was_lost": ({ lasting_ns, total, left, needed }) =>
    `${duration(lasting_ns)} 동안 쿼럼을 잃었습니다 (매니저 ${total}대 중 ${left}대 남음, ${needed}대 필요)`,
  "cause.quorum_is_lost": ({ lasting_ns, total, left, needed }) =>
    `${duration(lasting_ns)}째 쿼럼이 없습니다 (매니저 ${total}대 중 ${left}대 남음, ${needed}대 필요)`,
  "cause.data_left": ({ task, new: now, storage, old }) =>
    `${josa(task, "이/가")} ${now}에서 시작했고 "${storage}"의 데이터는 ${old}에 남았습니다`,
  "cause.data_unmounted": ({ task, storage }) =>
    `${josa(task, "이/가")} 더 이상 ${josa(storage, "을/를")} 마운트하지 않습니다`,
  "cause.data_destroyed": ({ node, storage, task }) => `${node}의 "${storage}"에 있던 ${task}의 데이터가 사라졌습니다`,
  "cause.data_lost_with_task": ({ task, path }) =>
    `이름 있는 볼륨이 없어 "${path}"의 데이터가 ${josa(task, "과/와")} 함께 사라졌습니다`,
  "cause.cache_lost_with_task": ({ task, path }) =>
    `"${path}"의 데이터(캐시일 수 있음)가 ${josa(task, "과/와")} 함께 사라졌습니다`,
  "cause.command_lost": ({ at_ns, node, command }) =>
    `${duration(at_ns)}에 ${node}에서 입력한 ${code(command)} 명령이 실패했습니다`,
  "cause.command_without_leader": ({ at_ns, node, command }) =>
    `${duration(at_ns)}에 ${node}에서 입력한 ${code(command)} 명령이 리더에 닿지 못했습니다`,
  "cause.power_lost": ({ nodes }) => `${list(nodes)} 전원 꺼짐`,
  "cause.disk_lost": ({ nodes }) => `${list(nodes)} 디스크 손실`,
  "cause.engine_killed": ({ nodes }) => `${list(nodes)} 엔진 강제 종료`,
  "cause.engine_stopped": ({ nodes }) => `${list(nodes)} 엔진 중지`,
  "cause.frozen": ({ nodes }) => `${list(nodes)} 엔진 멈춤`,
  "cause.stalled": ({ nodes }) => `${list(nodes)} 에이전트 멈춤`,
  "cause.cut_off": ({ nodes }) => `${list(nodes)} 네트워크 단절`,
  "cause.data_blocked": ({ nodes }) => `${list(nodes)} 오버레이 트래픽 차단`,
  "cause.gossip_blocked": ({ nodes }) => `${list(nodes)} 가십 차단`,
  "cause.locked": ({ nodes }) => `${list(nodes)} 잠긴 상태로 재시작`,
  "cause.expired": ({ nodes }) => `${list(nodes)} 만료된 인증서로 재시작`,
  "cause.left": ({ nodes }) => `${list(nodes)} 스웜 탈퇴`,
  "cause.removed": ({ nodes }) => `${list(nodes)} 스웜에서 제거`,
  "cause.new_cluster": ({ nodes }) => `${list(nodes)}에서 새 클러스터 강제 생성`,
  "cause.drained": ({ nodes }) => `${list(nodes)} 드레인`,
  "cause.node_paused": ({ nodes }) => `${list(nodes)} 일시 중지`,
  "cause.node_changed": ({ nodes }) => `${list(nodes)} 레이블 또는 역할 변경`,
  "cause.marked_down": ({ nodes }) => `매니저가 ${list(nodes)} 노드를 다운으로 표시`,
  "cause.found_no_manager": ({ nodes }) => `${list(nodes)} 노드가 제때 매니저에 연결하지 못해 다운으로 표시됨`,
  "cause.updated": ({ services }) => `${list(services)} 업데이트`,
  "cause.rolled_back": ({ services }) => `${list(services)} 롤백`,
  "cause.scaled": ({ services }) => `${list(services)} 레플리카 수 변경`,
  "cause.killed": ({ tasks }) => `${list(tasks)} 강제 종료`,
  "cause.signalled": ({ tasks }) => `명령으로 ${list(tasks)} 중지`,
  "cause.container_paused": ({ tasks }) => `${list(tasks)} 일시 중지`,
  "cause.fails_checks": ({ tasks }) => `${list(tasks)} 헬스 체크 실패 시작`,
  "cause.exited": ({ tasks, code: status }) => `${list(tasks)} 종료 (코드 ${status})`,
  "cause.unhealthy": ({ tasks }) => `${list(tasks)} unhealthy 판정`,
  "cause.failed": ({ tasks, error }) => `${list(tasks)} 실패 ("${error}")`,
  "cause.displaced": ({ tasks, job }) =>
    `엔진 버그 ${code("jobs-hold-reservations")}로 ${job}의 완료된 태스크에 밀려 ${list(tasks)} 거부`,
  "cause.unplaced": ({ tasks, error }) => `${list(tasks)} 배치 실패 ("${error}")`,
  "cause.until_marked_down": ({ node }) => `매니저가 ${josa(node, "을/를")} 다운으로 표시할 때까지`,
  "cause.until_leader": () => "리더가 다시 생길 때까지",
  "cause.until_majority": () => "매니저 과반수가 연결될 때까지",
  "cause.until_back": ({ node }) => `${josa(node, "이/가")} 돌아올 때까지`,
  "cause.until_unlocked": ({ node }) => `${node}의 잠금이 해제될 때까지`,
  "cause.until_new_cluster": ({ node }) => `${josa(node, "이/가")} 새 클러스터를 강제로 만들 때까지`,
  "cause.until_updated": ({ task }) => `업데이트나 롤백이 ${josa(task, "을/를")} 교체할 때까지`,
  "cause.until_created": ({ task }) => `매니저가 ${task}의 새 태스크를 만들 때까지`,
  "cause.until_failed": ({ task, count }) => `${task}의 새 태스크 ${count}개가 응답 없이 끝날 때까지`,
  "cause.until_start_failed": ({ task, error }) => `${task} 시작이 "${error}" 오류로 실패할 때까지`,
  "cause.while_starts_failed": ({ task, error }) => `${task} 시작이 거듭 실패하는 동안 (마지막 오류: "${error}")`,
  "cause.with_hidden_cause": ({ event, cause }) => `${say(event)} (${say(cause)})`,
  "cause.over_memory_limit": ({ limit }) => `프로세스에 제한인 ${limit}보다 많은 메모리가 필요합니다`,
  "cause.node_out_of_memory": ({ memory }) =>
    `노드의 메모리 ${memory}를 모두 써서 커널이 가장 큰 컨테이너를 강제 종료합니다`,
  "cause.registry_away": () => "레지스트리가 멈췄고 노드에 이미지가 없습니다",
  "cause.tag_missing": () => "레지스트리가 멈췄고, 노드에는 이미지가 다이제스트로만 있고 이 태그로는 없습니다",
  "cause.no_login": () => "비공개 이미지인데 서비스에 로그인 정보가 없습니다",
  "cause.with_remedy": ({ cause, remedy }) => `${say(cause)}. ${say(remedy)}`,
  "cause.raise_memory_limit": () => "`--limit-memory`를 높이거나 프로세스의 사용량을 줄이세요",
  "cause.reserve_memory": () => "서비스마다 실제 사용량에 맞게 `--reserve-memory`와 `--limit-memory`를 지정하세요",
  "cause.bring_image": () => "레지스트리를 복구하거나, 모든 노드에 이미지를 미리 받아 두세요",
  "cause.keep_digest": () => "서비스를 롤백하고, 레지스트리가 복구될 때까지 `--resolve-image changed`로 배포하세요",
  "cause.send_login": () => "`docker login` 후 `--with-registry-auth`로 배포하세요",
  "cause.without_login": ({ event }) =>
    `${say(event)} (비공개 이미지인데 노드에 로그인 정보가 없습니다. \`docker login\` 후 \`--with-registry-auth\`로 배포하세요)`,
  "cause.until_placed": ({ error, task }) =>
    `"${error}" 상태로 대기하던 ${josa(task, "을/를")} 받을 노드가 생길 때까지`,
  "cause.until_stopped": ({ task }) => `${task}의 이전 컨테이너가 중지될 때까지`,
  "cause.until_restart_delay": () => "재시작 지연이 끝날 때까지",
  "cause.until_released": ({ task }) => `매니저가 ${task}의 시작을 허용할 때까지`,
  "cause.until_prepared": ({ node, task }) =>
    `${josa(node, "이/가")} ${task}의 이미지, 네트워크, 컨테이너를 준비할 때까지`,
  "cause.until_started": ({ task, node }) => `${josa(task, "이/가")} ${node}에서 시작할 때까지`,
  "cause.until_healthy": ({ task }) => `${josa(task, "이/가")} 헬스 체크를 통과할 때까지`,
  "cause.until_listening": ({ task }) => `${task}의 프로세스가 연결을 받을 때까지`,
  "cause.until_reachable": ({ task }) => `${task}에 다시 닿을 때까지`,
  "cause.until_unpaused": ({ task }) => `${task}의 일시 중지가 풀릴 때까지`,
  "cause.so_far": ({ state }) => `${say(state)}. 지금까지`,
  "cause.no_leader": () => "태스크를 교체할 리더가 없습니다",
  "cause.pending": ({ task, error }) => `${josa(task, "이/가")} "${error}" 상태로 대기 중입니다`,
  "cause.not_replaced": ({ task, policy }) => `${josa(task, "은/는")} 교체되지 않습니다 (${say(policy)})`,
  "cause.no_successor": ({ task }) => `${josa(task, "을/를")} 대신하는 태스크가 없습니다`,
  "cause.not_noticed": ({ task, node }) => `매니저는 아직 ${josa(task, "이/가")} ${node}에서 실행되기를 기대합니다`,
  "cause.not_started": ({ task }) => `${task}의 새 컨테이너가 아직 시작하지 않았습니다`,
  "cause.not_healthy": ({ task }) => `${josa(task, "이/가")} 헬스 체크를 통과하지 못했습니다`,
  "cause.not_listening": ({ task }) => `${task}의 프로세스가 아직 연결을 받지 않습니다`,
  "cause.wrong_port": ({ task }) => `${task}의 프로세스가 공개 포트의 대상 포트에서 연결을 받지 않습니다`,
  "cause.still_paused": ({ task }) => `${josa(task, "이/가")} 일시 중지되어 있습니다`,
  "cause.unreachable": ({ node, task }) => `스웜의 나머지 노드에서 ${node}의 ${task}에 닿을 수 없습니다`,
};
