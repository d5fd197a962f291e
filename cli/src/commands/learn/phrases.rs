//! What the program itself says in a lesson.

/// The phrases of one language.
pub(super) struct Phrases {
    pub(super) demo: &'static str,
    pub(super) question: &'static str,
    pub(super) how_to_answer: &'static str,
    pub(super) guessed_right: &'static str,
    /// Before the answer that came true.
    pub(super) guessed_wrong: &'static str,
    pub(super) exercise: &'static str,
    /// Before the names of the commands.
    pub(super) also: &'static str,
    pub(super) solved: &'static str,
    pub(super) next: &'static str,
    pub(super) undo: &'static str,
    pub(super) astray: &'static str,
    pub(super) no_hint: &'static str,
    pub(super) last: &'static str,
    pub(super) more: &'static str,
    pub(super) happened: &'static str,
    pub(super) ahead: &'static str,
}

/// The phrases in a language, or else in English.
pub(super) fn in_language(language: &str) -> &'static Phrases {
    if language == "ko" { &KOREAN } else { &ENGLISH }
}

const ENGLISH: Phrases = Phrases {
    demo: "For example, on a copy of your cluster:",
    question: "First, a prediction.",
    how_to_answer: "Type the number of your answer, or press Enter to skip.",
    guessed_right: "You were right.",
    guessed_wrong: "Not quite. The right answer:",
    exercise: "Your exercise:",
    also: "Type docker commands. Also:",
    solved: "Solved.",
    next: "`next` begins the next lesson.",
    undo: "`undo` reverts the last command, and `reset` starts over.",
    astray: "The solution no longer works from here.",
    no_hint: "There are no more hints; `solution` shows one way.",
    last: "This was the last lesson.",
    more: "-- Press Enter to read on --",
    happened: "What happened:",
    ahead: "What happens from here:",
};

const KOREAN: Phrases = Phrases {
    demo: "클러스터의 복사본에서 실행한 예입니다.",
    question: "먼저 예측해 보세요.",
    how_to_answer: "답의 번호를 입력하세요. 건너뛰려면 Enter를 누르세요.",
    guessed_right: "맞혔습니다.",
    guessed_wrong: "예상과 달랐습니다. 실제 결과:",
    exercise: "과제:",
    also: "docker 명령을 입력하세요. 다른 명령:",
    solved: "해결했습니다.",
    next: "`next`를 입력하면 다음 레슨이 시작됩니다.",
    undo: "`undo`로 마지막 명령을 되돌리거나 `reset`으로 처음부터 다시 할 수 있습니다.",
    astray: "지금 상태에서는 풀이대로 해도 해결되지 않습니다.",
    no_hint: "힌트가 더 없습니다. `solution`을 입력하면 한 가지 방법을 볼 수 있습니다.",
    last: "마지막 레슨이었습니다.",
    more: "-- Enter를 누르면 계속됩니다 --",
    happened: "일어난 일:",
    ahead: "이어서 일어날 일:",
};
