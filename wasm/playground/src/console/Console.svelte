<script lang="ts">
  /** The log of commands with their output, and the field for the next line. */
  import { tick } from "svelte";
  import type { Player } from "../simulation/player.svelte";
  import { clock } from "../messages/format";
  import type { Input } from "./input.svelte";
  import type { Experiment } from "../experiment/experiment.svelte";
  import { frame } from "../frame/state.svelte";
  import Printed from "./Printed.svelte";
  import { withoutTaskRows } from "./progress";
  import { texts } from "./texts";
  import { t, words as worded } from "../messages";
  import { painted } from "../simulation/sim";
  import { brief, cleared, entries, hasFailed, host, transcript, type Entry } from "./transcript";
  import Prose from "../widgets/Prose.svelte";

  interface Props {
    player: Player;
    /** The experiment of which the player is a column. */
    experiment: Experiment | null;
    /** The text of a scenario or a stack file was pasted. */
    onfile: (text: string) => void;
    /** Enter was pressed on an empty line. */
    onempty: () => void;
  }
  let { player, experiment, onfile, onempty }: Props = $props();

  /** Only the last so many entries are written out. */
  const COUNT_MAX = 150;
  /** The field grows with its text up to this height. */
  const FIELD_ROW_COUNT_MAX = 6;

  let line = $state("");
  let field: HTMLTextAreaElement | undefined = $state();
  let log: HTMLElement | undefined = $state();
  let input = $state.raw<Input>();
  let words = $derived(input?.words ?? []);

  /** The handling of keys and pastes is loaded after the first picture, which does not need it. */
  const loadingInput = painted.then(async () => {
    const { Input } = await import("./input.svelte");
    input = new Input(player, {
      text: () => line,
      fill,
      field: () => field,
      onedit: (name) => frame.edit(name),
      onfile,
    });
    return input;
  });

  /** Acts on the input. Until that is loaded, actions wait in their order. */
  function withInput(act: (input: Input) => void) {
    if (input) return act(input);

    player.clock.typing += 1;
    void loadingInput.then(act).finally(() => (player.clock.typing -= 1));
  }

  let allEntries = $derived(transcript(entries(player.lines), player.terminal.said));
  let now = $derived(player.frame?.now ?? 0);
  let pastCount = $derived(allEntries.findLastIndex((entry) => entry.at <= now + 0.5) + 1);
  let shown = $derived(cleared(allEntries.slice(Math.max(0, pastCount - COUNT_MAX), pastCount), now + 0.5));
  let screens = $derived(new Map((player.frame?.screens ?? []).map((screen) => [screen.terminal, screen.text])));
  let prompt = $derived(host(player.frame?.prompt ?? ""));
  /** The node of the console; empty inside a container. */
  let node = $derived(prompt.endsWith("$") ? prompt.slice(0, -1) : "");

  /** A manager that is up, while the node of the console is down. */
  let otherManager = $derived.by(() => {
    const nodes = player.view?.nodes ?? [];
    const isDown = nodes.some(
      (candidate) => candidate.name === node && !candidate.is_up && !candidate.has_left && !candidate.is_booting,
    );
    return isDown ? nodes.find((candidate) => candidate.role === "manager" && candidate.is_up)?.name : undefined;
  });

  /** A measure of how much there is to read. The log scrolls whenever it changes. */
  let length = $derived.by(() => {
    const printed = shown.flatMap((entry) => entry.said.filter((part) => part.at <= now));
    const live = player.frame?.screens ?? [];
    return [...printed, ...live].reduce((sum, { text }) => sum + text.length, pastCount);
  });
  $effect(() => {
    void [length, frame.isConsoleOpen];
    void tick().then(reveal);
  });

  // A folded console has no room for a warning, or for a command of several lines.
  $effect(() => {
    if (player.terminal.dropped.length > 0 || input?.note || line.includes("\n")) frame.openConsole();
  });

  /** Scrolls to the last entry. Long output is shown from its start. */
  function reveal() {
    if (!log || !frame.isConsoleOpen) return;

    const last = log.lastElementChild as HTMLElement | null;
    const hasTyped = player.terminal.said.length > 0;
    // Of output that keeps coming, the newest part matters.
    const isPrintedAtOnce = last && !last.querySelector(".live") && last.querySelectorAll("pre:not(.code)").length <= 1;
    log.scrollTo({ top: last && (isPrintedAtOnce || !hasTyped) ? last.offsetTop : log.scrollHeight });
  }

  export function focus() {
    void tick().then(() => field?.focus());
  }

  function fill(text: string, start = text.length, end = start) {
    line = text;
    void tick().then(() => line === text && field?.setSelectionRange(start, end));
  }

  /** Fills in a line to be edited. */
  export function prefill(text: string, select = "") {
    const at = text.includes(select) ? text.lastIndexOf(select) : text.length;
    focus();
    fill(text, at, at + select.length);
  }

  /** An experiment needs the room for its pictures, and opens the console itself when a line prints something. */
  function openForOutput() {
    if (!experiment) frame.openConsole();
  }

  export function paste(text: string) {
    openForOutput();
    withInput((input) => input.paste(text));
  }

  /** Sends Ctrl-C to the terminal of a line that has not returned. */
  function interrupt(entry: Entry | undefined) {
    if (entry) void player.type(`interrupt ${entry.prompt.replace(/\$$/, "")}`, player.now);
  }

  /** Ctrl-C discards a half-typed line, or else ends the command that runs. */
  function pressControlC() {
    if (line === "") {
      interrupt(shown.findLast((entry) => entry.prompt === prompt && screens.has(entry.terminal ?? -1)));
    } else {
      line = "";
      input?.edited();
    }
  }

  function onpaste(event: ClipboardEvent) {
    const text = event.clipboardData?.getData("text/plain");
    // Pasted files are handled by the page.
    if (!text || event.clipboardData?.files.length) return;

    event.preventDefault();
    paste(text);
  }

  function enterLine() {
    const typed = line;
    line = "";

    if (!typed && player.clock.typing === 0) onempty();
    if (typed) openForOutput();
    withInput((input) => input.enter(typed));
  }

  function onkeydown(event: KeyboardEvent) {
    // Letters of Korean, Japanese or Chinese are being put together.
    if (event.isComposing) return;

    const { key, code, shiftKey, ctrlKey } = event;
    const isForLine = words.length === 0 && !shiftKey;
    const isContinued = line.endsWith("\\");
    const hasSelection = field?.selectionStart !== field?.selectionEnd;

    if (key === "Enter" && isForLine && !isContinued) {
      enterLine();
    } else if (key === "Tab" && isForLine && line.trim()) {
      withInput((input) => void input.complete());
    } else if (code === "KeyC" && ctrlKey && !hasSelection) {
      pressControlC();
    } else {
      const isHandled = input?.press(event);
      if (!isHandled) return;
    }
    event.preventDefault();
  }
</script>

<!-- svelte-ignore a11y_click_events_have_key_events, a11y_no_static_element_interactions -->
<div
  class="console"
  class:folded={!frame.isConsoleOpen}
  onclick={(event) => event.target === event.currentTarget && field?.focus()}
>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div
    class="log"
    class:hidden={!frame.isConsoleOpen}
    bind:this={log}
    role="log"
    tabindex={frame.isConsoleOpen ? 0 : -1}
    aria-label={t.console}
  >
    {#each shown as entry (entry.key)}
      {@const screen = entry.terminal === null ? undefined : screens.get(entry.terminal)}
      <div class="entry">
        <div class="typed"><span class="muted" title={clock(entry.at, 3)}>{entry.prompt}</span> {entry.line}</div>
        {#each entry.said as part, index (index)}
          {#if part.at <= now}
            {@const isNotice = part.kind === "error" && !hasFailed(entry)}
            <pre class={isNotice ? "output" : part.kind}><Printed text={withoutTaskRows(part.text)} /></pre>
          {/if}
        {/each}
        {#if screen !== undefined}
          <pre class="live">{withoutTaskRows(screen).trimEnd()}</pre>
          <button class="leave" onclick={() => interrupt(entry)} title={t.leaveLine}>Ctrl-C</button>
        {/if}
      </div>
    {/each}
  </div>
  {#each player.terminal.tips as tip (tip.text)}
    <p class="tip" role="note">
      <Prose text={worded(tip.text, tip)} />
      {#if tip.code === "tip.swarm_exists"}<a href="#machines">{t.withoutSwarm}</a>{/if}
    </p>
  {/each}
  {#if otherManager}
    <p class="tip" role="note">
      {texts.isDown(node)}
      <button class="mono" onclick={() => player.type(`ssh ${otherManager}`)}>ssh {otherManager}</button>
    </p>
  {/if}
  {#if player.terminal.isFromCopy}<p class="tip" role="note">{texts.isFromCopy}</p>{/if}
  {#if input?.note}<p class="tip" role="status"><Prose text={input.note} /></p>{/if}
  {#if player.terminal.dropped.length > 0}
    <p class="dropped" role="status">
      {t.dropped(player.terminal.dropped.length)}
      <span class="mono">
        {brief(player.terminal.dropped[0] ?? "")}{player.terminal.dropped.length > 1 ? ", …" : ""}
      </span>
      <button class="outlined" onclick={() => void player.type("undo")}>{t.undo}</button>
    </p>
  {/if}
  <div class="line">
    <span class="muted">{prompt}</span>
    <textarea
      bind:this={field}
      bind:value={line}
      rows={Math.min(FIELD_ROW_COUNT_MAX, line.split("\n").length)}
      {onkeydown}
      {onpaste}
      oninput={() => input?.edited()}
      onblur={() => input?.close()}
      placeholder={experiment?.consoleHint ?? t.consoleHint}
      aria-label={t.consoleInput}
      aria-controls="completions"
      aria-autocomplete="list"
      aria-activedescendant={words.length > 0 ? `completion-${input?.chosen}` : undefined}
      autocomplete="off"
      autocapitalize="off"
      spellcheck="false"></textarea>
    <div class="tools muted">
      {#if frame.isConsoleOpen}
        {#if experiment}<experiment.parts.Target {experiment} choosesLines />{/if}
        <label>
          {t.typeAt}
          <select value={node} onchange={(event) => player.type(`on ${event.currentTarget.value}`)}>
            {#each player.view?.nodes ?? [] as { id, name } (id)}<option>{name}</option>{/each}
            {#each player.view?.machines ?? [] as name (name)}<option>{name}</option>{/each}
          </select>
        </label>
      {/if}
      <button
        class="fold"
        aria-expanded={frame.isConsoleOpen}
        onclick={() => (frame.isConsoleOpen = !frame.isConsoleOpen)}
      >
        {frame.isConsoleOpen ? t.frame.fold : t.console}
      </button>
    </div>
    <div id="completions" role="listbox" aria-label={t.completions} class:open={words.length > 0}>
      {#each words as word, index (word)}
        <div
          id="completion-{index}"
          role="option"
          tabindex="-1"
          aria-selected={index === input?.chosen}
          onmousedown={(event) => {
            event.preventDefault();
            input?.take(word);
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
    position: relative;
    height: 100%;
    display: flex;
    flex-direction: column;
    padding: 8px 16px;
    font-family: var(--mono);
    container-type: inline-size;
    z-index: 1;
  }
  .tools {
    display: flex;
    align-items: center;
    gap: 1em;
    height: 1lh;
    font-family: var(--sans);
    white-space: nowrap;
  }
  .tools select {
    padding-block: 0;
  }
  .fold {
    padding: 4px 0;
    color: var(--accent);
  }
  .fold::after {
    content: " ▾" / "";
  }
  .folded .fold::after {
    content: " ▴" / "";
  }
  .folded :is(.tip, .dropped, .leave) {
    display: none;
  }
  .tip,
  .dropped {
    margin: 0;
    padding-block: 2px;
    color: var(--muted);
    font-family: var(--sans);
  }
  .tip :is(a, button) {
    padding-block: 0;
    color: var(--accent);
  }
  .dropped {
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
  .log:not(.hidden) {
    position: relative;
    min-height: 0;
    overflow: auto;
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
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  .leave {
    border: 1px solid var(--line-strong);
    padding: 0 0.4rem;
    margin: 0.15rem 0;
    color: var(--muted);
    font-size: 12px;
  }
  pre.error {
    color: var(--trouble);
    white-space: pre-wrap;
  }
  .code {
    color: var(--muted);
  }
  .live {
    color: var(--accent);
  }
  .line {
    position: relative;
    display: flex;
    gap: 1ch;
    white-space: nowrap;
  }
  textarea {
    flex: 1;
    resize: none;
    field-sizing: content;
    max-height: 6.3lh;
    color: inherit;

    min-width: 0;
    border: 0;
    background: none;
    padding: 0;
  }
  .folded textarea {
    max-height: 1lh;
  }
  textarea:placeholder-shown {
    white-space: nowrap;
    overflow: hidden;
  }
  textarea:focus {
    outline: none;

    box-shadow: 0 1px 0 var(--accent);
  }
  textarea::placeholder {
    font-style: italic;
    color: var(--muted);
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
  /* A narrow console needs its line for the command. `on NODE` and the names of the columns do the same. */
  @container (max-width: 600px) {
    .tools :global(label) {
      display: none;
    }
  }
</style>
