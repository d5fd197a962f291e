<script lang="ts">
  import { tick } from "svelte";
  import type { Player } from "../player.svelte";
  import { clock } from "../format";
  import type { Answer } from "../protocol";
  import { t } from "../messages";
  import { isStack } from "../files";
  import { entries, type Entry } from "../terminal";
  interface Props {
    player: Player;
    /** A file is to be edited. */
    onedit: (name: string) => void;
  }
  let { player, onedit }: Props = $props();

  /** Only the last so many entries are written out. */
  const COUNT_MAX = 150;

  let line = $state("");
  let input: HTMLTextAreaElement | undefined = $state();
  let log: HTMLElement | undefined = $state();
  let words = $state.raw<string[]>([]);
  let chosen = $state(0);
  let range = { start: 0, end: 0 };
  /** Where the arrows are in what was typed; its length is the line that is being written. */
  let place = $state(-1);
  let draft = "";
  /** Lines run one after the other; the next one can be typed at once. */
  let before: Promise<unknown> = Promise.resolve();

  /** Of the prompt only where it is: the moment stands elsewhere. */
  const host = (prompt: string) => prompt.replace(/^\[[^\]]*\]\s*/, "").trim();
  /** Lines that were typed inside a container are shown as they were typed, not as the trace has them. */
  const isShownInside = (one: Entry) =>
    one.line.startsWith("docker exec ") &&
    player.said.some(({ insideFrom, at }) => insideFrom !== null && insideFrom <= one.at && one.at <= at);
  let spoken = $derived(entries(player.lines).filter((one) => !isShownInside(one)));
  /** Lines about the simulation itself. */
  let asked = $derived(
    player.said.map(({ id, at, insideFrom, line, prompt, text, isError }): Entry => {
      const kind = isError ? "error" : "output";
      const said: Entry["said"] = text ? [{ at, kind, text: text.trimEnd() }] : [];
      return { key: `s${id}`, at: insideFrom ?? at, line, prompt: host(prompt), said, terminal: null };
    }),
  );
  /** All of them in the order in which they were typed. */
  let all = $derived([...spoken, ...asked].sort((a, b) => a.at - b.at));
  let now = $derived(player.frame?.now ?? 0);
  let past = $derived(all.findLastIndex((one) => one.at <= now + 0.5) + 1);
  let shown = $derived(all.slice(Math.max(0, past - COUNT_MAX), past));
  let screens = $derived(new Map((player.frame?.screens ?? []).map((one) => [one.terminal, one.text])));
  let prompt = $derived(host(player.frame?.prompt ?? ""));
  /** The node of the console; empty inside a container. */
  let node = $derived(prompt.endsWith("$") ? prompt.slice(0, -1) : "");

  /** How much there is to read: the end of it is what counts. */
  let length = $derived(
    [...shown.flatMap((one) => one.said.filter((part) => part.at <= now)), ...(player.frame?.screens ?? [])].reduce(
      (sum, { text }) => sum + text.length,
      past,
    ),
  );
  $effect(() => {
    void length;
    void tick().then(() => log?.scrollTo({ top: log.scrollHeight }));
  });

  export function focus() {
    void tick().then(() => input?.focus());
  }

  /** Fills in a line to be edited. */
  export function prefill(text: string, select?: string) {
    line = text;
    void tick().then(() => {
      input?.focus();
      const at = select ? text.lastIndexOf(select) : -1;
      if (at >= 0) input?.setSelectionRange(at, at + (select?.length ?? 0));
    });
  }

  function enter() {
    const typed = line;
    if (!typed.trim()) return;
    line = "";
    words = [];
    place = -1;
    put(typed);
  }

  const put = (typed: string) => (before = before.then(() => carryOut(typed)).catch(() => {}));

  async function carryOut(typed: string, at?: number): Promise<Answer | null> {
    const file = /^(?:sudo\s+)?(?:vi|vim|nano|edit)\s+([^\s;&|]+)$/.exec(typed.trim())?.[1];
    if (file) {
      onedit(file);
      return null;
    }
    const answer = await player.type(typed, at);
    if (answer?.request === "save") {
      const { saveText } = await import("../save");
      saveText(answer.path?.replace(/^.*\//, "") || "scenario.yaml", answer.content ?? "");
    }
    return answer;
  }

  /** Runs each line when the one before it has returned, as a terminal does, and plays all of it from the beginning. */
  async function carryOutAll(lines: string[]) {
    const answers: Answer[] = [];
    for (const one of lines) {
      const answer = await carryOut(one, answers.at(-1)?.to);
      if (answer) answers.push(answer);
    }
    const first = answers[0];
    if (first && lines.length > 1) player.playFrom(first.from);
  }

  /** Ctrl-C where a line has been typed that has not returned. */
  function leave(entry: Entry | undefined) {
    if (entry) void player.type(`interrupt ${entry.prompt.replace(/\$$/, "")}`, player.now);
  }

  async function complete() {
    const cursor = input?.selectionStart ?? line.length;
    const asked = line;
    const found = await player.sim.ask("complete", asked, cursor);
    if (asked !== line) return;
    range = { start: found.start, end: found.end };
    if (found.words.length === 1) return take(found.words[0] ?? "");
    const common = found.words.reduce((a, b) => {
      let length = 0;
      while (length < a.length && a[length] === b[length]) length += 1;
      return a.slice(0, length);
    }, found.words[0] ?? "");
    if (common.length > range.end - range.start) take(common, true);
    words = found.words;
    chosen = 0;
  }

  function take(word: string, isPart = false) {
    const space = isPart || word.endsWith("=") ? "" : " ";
    line = line.slice(0, range.start) + word + space + line.slice(range.end);
    const at = range.start + word.length + space.length;
    range = { start: range.start, end: range.start + word.length };
    if (!isPart) words = [];
    void tick().then(() => input?.setSelectionRange(at, at));
  }

  /**
   * What is copied from a page or a terminal: whole commands run one after the other, without the prompt that
   * stood before them; the last one is left to be finished if its line has no end.
   */
  async function onpaste(event: ClipboardEvent) {
    const text = event.clipboardData?.getData("text/plain") ?? "";
    // The page takes files.
    if (!text || event.clipboardData?.files.length || isStack(text)) return;
    event.preventDefault();
    const { commands, rest } = await player.sim.ask("paste", text);
    const isWhole = /\n\s*$/.test(text);
    const left = rest || (isWhole ? "" : (commands.pop() ?? ""));
    before = before.then(() => carryOutAll(commands)).catch(() => {});
    const [start, end] = [input?.selectionStart ?? line.length, input?.selectionEnd ?? line.length];
    line = line.slice(0, start) + left + line.slice(end);
    await tick();
    input?.setSelectionRange(start + left.length, start + left.length);
  }

  function onkeydown(event: KeyboardEvent) {
    // Letters of Korean, Japanese or Chinese are being put together.
    if (event.isComposing) return;
    if (words.length > 0) {
      if (event.key === "Escape") {
        words = [];
        return event.preventDefault();
      }
      if (event.key === "ArrowDown" || (event.key === "Tab" && !event.shiftKey)) {
        chosen = (chosen + 1) % words.length;
        return event.preventDefault();
      }
      if (event.key === "ArrowUp") {
        chosen = (chosen + words.length - 1) % words.length;
        return event.preventDefault();
      }
      if (event.key === "Enter") {
        take(words[chosen] ?? "");
        return event.preventDefault();
      }
    }
    const isInside = line.includes("\n");
    if (event.key === "Enter") {
      // A line that ends with a backslash goes on.
      if (event.shiftKey || line.endsWith("\\")) return;
      event.preventDefault();
      enter();
    } else if (event.key === "Tab" && !event.shiftKey && line.trim()) {
      event.preventDefault();
      void complete();
    } else if ((event.key === "ArrowUp" || event.key === "ArrowDown") && !isInside) {
      event.preventDefault();
      const all = player.typed;
      if (place < 0) draft = line;
      const from = place < 0 ? all.length : place;
      const to = Math.min(all.length, Math.max(0, from + (event.key === "ArrowUp" ? -1 : 1)));
      place = to === all.length ? -1 : to;
      line = place < 0 ? draft : (all[to] ?? "");
    } else if (event.code === "KeyC" && event.ctrlKey && input?.selectionStart === input?.selectionEnd) {
      leave(shown.findLast((entry) => entry.prompt === prompt && screens.has(entry.terminal ?? -1)));
    } else if (event.code === "KeyL" && event.ctrlKey) {
      event.preventDefault();
      log?.scrollTo({ top: log.scrollHeight });
    }
  }
</script>

<!-- svelte-ignore a11y_click_events_have_key_events, a11y_no_static_element_interactions -->
<div class="console" onclick={(event) => event.target === log && input?.focus()}>
  <label class="tools muted">
    {t.typeAt}
    <select value={node} onchange={(event) => player.type(`on ${event.currentTarget.value}`)}>
      {#each player.view?.nodes ?? [] as one (one.id)}<option value={one.name}>{one.name}</option>{/each}
      {#each player.view?.machines ?? [] as name (name)}<option value={name}>{name}</option>{/each}
    </select>
  </label>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="log mono" bind:this={log} role="log" tabindex="0" aria-label={t.console}>
    {#each shown as entry (entry.key)}
      {@const screen = entry.terminal === null ? undefined : screens.get(entry.terminal)}
      <div class="entry">
        <div class="typed"><span class="muted" title={clock(entry.at, 3)}>{entry.prompt}</span> {entry.line}</div>
        {#each entry.said as part, index (index)}
          {#if part.at <= now}<pre class={part.kind}>{part.text}</pre>{/if}
        {/each}
        {#if screen !== undefined}
          <pre class="live">{screen.trimEnd()}</pre>
          <button class="leave" onclick={() => leave(entry)} title={t.leaveLine}>Ctrl-C</button>
        {/if}
      </div>
    {/each}
  </div>
  {#if player.dropped.length > 0}
    <p class="dropped" role="status">
      {t.dropped(player.dropped.length)} <span class="mono">{player.dropped[0]}</span>
      <button class="outlined" onclick={() => void player.type("undo")}>{t.undo}</button>
    </p>
  {/if}
  <div class="line mono">
    <span class="muted">{prompt}</span>
    <textarea
      bind:this={input}
      bind:value={line}
      rows={Math.min(6, line.split("\n").length)}
      {onkeydown}
      {onpaste}
      oninput={() => {
        words = [];
        place = -1;
      }}
      onblur={() => (words = [])}
      placeholder={t.consoleHint}
      aria-label={t.consoleInput}
      aria-controls="completions"
      aria-autocomplete="list"
      aria-activedescendant={words.length > 0 ? `completion-${chosen}` : undefined}
      autocomplete="off"
      autocapitalize="off"
      spellcheck="false"></textarea>
    <div id="completions" role="listbox" aria-label={t.completions} class:open={words.length > 0}>
      {#each words as word, index (word)}
        <div
          id="completion-{index}"
          role="option"
          tabindex="-1"
          aria-selected={index === chosen}
          onmousedown={(event) => {
            event.preventDefault();
            take(word);
          }}
        >
          {word}
        </div>
      {/each}
    </div>
  </div>
</div>

<style>
  .console {
    height: 100%;
    display: flex;
    flex-direction: column;
  }
  .tools {
    position: absolute;
    right: 0.9rem;
    top: -1.9rem;
    font-size: 12px;
  }
  .tools select {
    padding-block: 0;
  }
  .dropped {
    margin: 0.3rem 1.25rem 0;
    font-size: 12.5px;
    color: var(--drain);
  }
  .dropped .mono {
    color: var(--muted);
  }
  .dropped button {
    padding-block: 0;
    margin-left: 0.4rem;
    color: var(--ink);
  }
  .log {
    flex: 1;
    min-height: 0;
    overflow: auto;
    padding: 0 1.25rem;
    font-size: 12px;
  }
  .entry {
    margin-top: 0.35rem;
  }
  .typed {
    white-space: pre-wrap;
    overflow-wrap: anywhere;
    font-weight: 550;
  }
  .typed .muted {
    font-weight: 400;
  }
  pre {
    margin: 0;
    font: inherit;
    white-space: pre;
  }
  .leave {
    border: 1px solid var(--line-strong);
    padding: 0 0.4rem;
    margin: 0.15rem 0;
    color: var(--muted);
    font-size: 11px;
  }
  pre.error {
    color: var(--trouble);
    white-space: pre-wrap;
  }
  .code {
    color: var(--faint);
  }
  .live {
    color: var(--accent);
  }
  .line {
    position: relative;
    display: flex;
    gap: 0.6ch;
    padding: 0.45rem 1.25rem 0.7rem;
    align-items: baseline;
  }
  textarea {
    flex: 1;
    resize: none;
    field-sizing: content;
    max-height: 6.3lh;
    color: inherit;
    line-height: 1.4;
    min-width: 0;
    border: 0;
    background: none;
    padding: 0.15rem 0;
    border-bottom: 1px solid var(--line-strong);
    border-radius: 0;
    font-family: var(--mono);
    font-size: 13px;
  }
  textarea:placeholder-shown {
    white-space: nowrap;
    overflow: hidden;
  }
  textarea:focus {
    outline: none;
    border-bottom-color: var(--accent);
    box-shadow: 0 1px 0 var(--accent);
  }
  textarea::placeholder {
    color: var(--faint);
  }
  [role="listbox"] {
    display: none;
    position: absolute;
    bottom: 100%;
    left: 1.25rem;
    max-height: 13rem;
    overflow: auto;
    background: var(--raised);
    border: 1px solid var(--line-strong);
    border-radius: 7px;
    padding: 0.25rem;
    z-index: 10;
  }
  [role="listbox"].open {
    display: block;
  }
  [role="option"] {
    padding: 0.1rem 0.6rem;
    border-radius: 4px;
    cursor: pointer;
  }
  [role="option"][aria-selected="true"] {
    background: var(--accent);
    color: var(--accent-ink);
  }
  /* The tabs need the whole width. */
  @media (max-width: 1000px) {
    .tools {
      position: static;
      align-self: end;
      padding-right: 0.9rem;
    }
  }
</style>
