/** The words on the marks and stretches of the timeline. */
import type { Message } from "../core";
import { language } from "../messages";

const en = {
  short: (count: number) => (count === 1 ? "a task short" : `${count} tasks short`),
  failed: "requests fail",
  outage: "down",
  quorum: "no quorum",
  update: "update",
  failures: {
    "fault.power_lost": "power cut",
    "fault.cut_off": "cut off",
    "fault.engine_killed": "engine killed",
    "fault.engine_stopped": "engine stopped",
    "fault.engine_frozen": "hangs",
    "fault.container_killed": "task killed",
    "fault.volume_left_behind": "data left behind",
  } as Partial<Record<Message["code"], string>>,
  /** The core lists these events among the faults, but nothing fails in them. */
  repairs: {
    "fault.power_restored": "power on",
    "fault.engine_started": "engine on",
    "fault.engine_resumed": "resumed",
    "fault.network_healed": "healed",
    "fault.usual_link": "healed",
    "fault.image_pushed": "push",
  } as Partial<Record<Message["code"], string>>,
};

export const ko: typeof en = {
  short: (count) => `태스크 ${count}개 부족`,
  failed: "요청 실패",
  outage: "중단",
  quorum: "쿼럼 없음",
  update: "업데이트",
  failures: {
    "fault.power_lost": "전원 꺼짐",
    "fault.cut_off": "네트워크 분리",
    "fault.engine_killed": "엔진 강제 종료",
    "fault.engine_stopped": "엔진 종료",
    "fault.engine_frozen": "엔진 멈춤",
    "fault.container_killed": "태스크 강제 종료",
    "fault.volume_left_behind": "데이터 남겨짐",
  },
  repairs: {
    "fault.power_restored": "전원 켜짐",
    "fault.engine_started": "엔진 시작",
    "fault.engine_resumed": "엔진 재개",
    "fault.network_healed": "복구",
    "fault.usual_link": "복구",
    "fault.image_pushed": "이미지 푸시",
  },
};

export const texts = language === "ko" ? ko : en;
