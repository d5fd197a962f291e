/** The texts of the list of keys and signs. A first visit does not wait for them. */
import { language } from ".";

export const en = {
  keysTitle: "Keys",
  keys: [
    ["Space", "play or pause"],
    ["→, Enter", "go on to the next stop or block"],
    ["←", "go back"],
    [", .", "previous and next event"],
    ["Shift + ← →", "ten seconds"],
    ["Home, End", "beginning and end"],
    ["[ ]", "slower, faster"],

    ["a … z", "begin a command in the console"],

    ["?", "this list"],
    ["Tab", "in the console: complete"],
    ["Ctrl-C", "in the console: leave a line that waits"],
    ["↑ ↓", "in the console: earlier lines"],
  ],
  signs: "Signs",
  marks: {
    checked: "waits for its health check",
    refusing: "refuses requests",
    troubled: "keeps failing, or is overloaded",
    version: "another image of the service",
    heart: "The node's heartbeats arrive",
    brokenHeart: "Its heartbeats have stopped",
    disks: "A volume with its data, and one that started without it",
    slot: "A slot: one replica that the leader wants",
    band: "Requests go to a node, and the task that answers pulses",
    hop: "The routing mesh passes them on to another node",
    deadEnd: "They go to a task that does not answer",
    used: "Memory in use, up to a limit or the node's size",
    reserved: "Reserved memory, which is all that the scheduler knows",
    outage: "Timeline: an outage, failed requests or a lost quorum",
    shortage: "Timeline: tasks are missing",
    update: "Timeline: an update",
  },
  fingerprint: "Fingerprint",
  fingerprintAbout:
    "The name of everything that has happened so far. The same scenario and the same lines give the same one.",
};

export const ko: typeof en = {
  keysTitle: "단축키",
  keys: [
    ["Space", "재생 또는 일시 정지"],
    ["→, Enter", "다음 전환점이나 블록으로"],
    ["←", "뒤로"],
    [", .", "이전, 다음 이벤트"],
    ["Shift + ← →", "10초"],
    ["Home, End", "처음과 끝"],
    ["[ ]", "느리게, 빠르게"],

    ["a … z", "콘솔에 명령 입력"],

    ["?", "이 목록"],
    ["Tab", "콘솔에서: 자동 완성"],
    ["Ctrl-C", "콘솔에서: 실행 중인 명령에서 빠져나오기"],
    ["↑ ↓", "콘솔에서: 이전 명령"],
  ],
  signs: "기호",
  marks: {
    checked: "헬스 체크 대기 중",
    refusing: "요청 거부",
    troubled: "계속 실패하거나 과부하",
    version: "서비스의 다른 이미지",
    heart: "노드의 하트비트가 도착함",
    brokenHeart: "하트비트가 끊김",
    disks: "데이터가 있는 볼륨과 데이터 없이 시작한 볼륨",
    slot: "슬롯: 리더가 원하는 레플리카 하나",
    band: "요청이 노드로 가고, 응답하는 태스크가 깜빡임",
    hop: "라우팅 메시가 요청을 다른 노드로 넘김",
    deadEnd: "요청이 응답하지 않는 태스크로 감",
    used: "사용 중인 메모리. 끝은 제한 또는 노드의 크기",
    reserved: "예약된 메모리. 스케줄러는 이것만 앎",
    outage: "타임라인: 서비스 중단, 요청 실패, 쿼럼 상실",
    shortage: "타임라인: 태스크 부족",
    update: "타임라인: 업데이트",
  },
  fingerprint: "지문",
  fingerprintAbout: "지금까지 일어난 모든 일의 이름입니다. 시나리오와 입력이 같으면 지문도 같습니다.",
};

export const texts = language === "ko" ? ko : en;
