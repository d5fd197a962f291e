//! Helpers for feedback in English and Korean. They are in the core because the terminal and the
//! playground show the same sentences.

use crate::base::time::{SECOND, SimTime};
use crate::run::scenario::{Count, LessonObjectKind};

/// A quoted value has at most this many characters.
const QUOTE_LENGTH_MAX: usize = 160;

/// Formats the Korean text for the language `ko`, and the English one for all others.
macro_rules! say {
    ($language:expr, $english:literal, $korean:literal) => {
        if $language == "ko" {
            format!($korean)
        } else {
            format!($english)
        }
    };
}
pub(super) use say;

/// The terms for objects and their properties. Each row has the key, the English term and the
/// Korean term.
const TERMS: &[[&str; 3]] = &[
    ["swarm", "swarm", "스웜"],
    ["node", "node", "노드"],
    ["service", "service", "서비스"],
    ["container", "container", "컨테이너"],
    ["network", "network", "네트워크"],
    ["secret", "secret", "시크릿"],
    ["config", "config", "컨피그"],
    ["volume", "volume", "볼륨"],
    ["file", "file", "파일"],
    ["autolock", "autolock", "자동 잠금"],
    ["settings", "settings", "설정"],
    ["role", "role", "역할"],
    ["state", "state", "상태"],
    ["availability", "availability", "가용성"],
    ["labels", "labels", "레이블"],
    ["image", "image", "이미지"],
    ["build", "image behind the tag", "태그가 가리키는 이미지"],
    ["command", "command", "명령"],
    ["mode", "mode", "모드"],
    ["replicas", "replicas", "레플리카 수"],
    ["env", "variables", "환경 변수"],
    ["mounts", "mounts", "마운트"],
    ["secrets", "secrets", "시크릿"],
    ["configs", "configs", "컨피그"],
    ["networks", "networks", "네트워크"],
    ["ports", "ports", "포트"],
    ["placement", "placement", "배치 규칙"],
    ["reservations", "reservations", "예약"],
    ["limits", "limits", "제한"],
    ["restart", "restart policy", "재시작 정책"],
    ["health", "health check", "헬스 체크"],
    ["rollout", "update settings", "업데이트 설정"],
    ["update", "update state", "업데이트 상태"],
    ["reserved memory", "memory reservation", "메모리 예약"],
    ["reserved CPUs", "CPU reservation", "CPU 예약"],
    ["running", "running", "실행 중인"],
    ["serving", "answering", "응답하는"],
    ["desired", "desired", "원하는"],
    ["pending", "pending", "대기 중인"],
];

pub(super) fn term<'k>(key: &'k str, language: &str) -> &'k str {
    match TERMS.iter().find(|[row_key, ..]| *row_key == key) {
        Some([_, _, korean]) if language == "ko" => korean,
        Some([_, english, _]) => english,
        None => key,
    }
}

/// Names an object without an article, as in ``service `web` ``.
pub(super) fn object_name(kind: LessonObjectKind, name: &str, language: &str) -> String {
    let kind = term(kind.as_str(), language);
    if name.is_empty() {
        kind.to_owned()
    } else {
        say!(language, "{kind} `{name}`", "`{name}` {kind}")
    }
}

/// A value on one line, in backticks.
pub(super) fn quote(text: &str) -> String {
    let line = text
        .split_whitespace()
        .collect::<Vec<_>>()
        .join(" ")
        .replace('`', "\"");
    match line.char_indices().nth(QUOTE_LENGTH_MAX) {
        Some((end, _)) => format!("`{}...`", &line[..end]),
        None => format!("`{line}`"),
    }
}

/// Formats values in backticks, or returns "none" in the given language if the list is empty.
pub(super) fn quotes(values: &[String], language: &str) -> String {
    match values {
        [] => say!(language, "none", "없음"),
        _ => values
            .iter()
            .map(|value| quote(value))
            .collect::<Vec<_>>()
            .join(", "),
    }
}

pub(super) const fn plural(count: u64) -> &'static str {
    if count == 1 { "" } else { "s" }
}

/// A moment in whole seconds.
pub(super) fn moment(at: SimTime) -> String {
    format!("{}s", at.as_nanos() / SECOND)
}

pub(super) fn amount(count: Count, language: &str) -> String {
    let (least, most) = match count {
        Count::Exactly(count) => return say!(language, "{count}", "{count}개"),
        Count::Between { at_least, at_most } => (at_least.unwrap_or(0), at_most),
    };
    match most {
        None => say!(language, "at least {least}", "{least}개 이상"),
        Some(most) => say!(language, "{least} to {most}", "{least}~{most}개"),
    }
}
