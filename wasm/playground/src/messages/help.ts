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
  fingerprint: "지문",
  fingerprintAbout: "지금까지 일어난 모든 일의 이름입니다. 시나리오와 입력이 같으면 지문도 같습니다.",
};

export const texts = language === "ko" ? ko : en;
