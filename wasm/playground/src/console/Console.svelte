<script lang="ts">
  import { tick } from "svelte";
  import type { Player } from "../simulation/player.svelte";
  import { clock } from "../messages/format";
  import type { Input } from "./input.svelte";
  import { spareHeight } from "./room";
  import Printed from "./Printed.svelte";
  import { withoutTaskRows } from "./progress";
  import { texts } from "./texts";
  import { t, words as worded } from "../messages";
  import { painted } from "../simulation/sim";
  import { cleared, entries, hasFailed, host, transcript, type Entry } from "./transcript";
  import Prose from "../widgets/Prose.svelte";
  interface Props {
    player: Player;
    /** A file is to be edited. */
    onedit: (name: string) => void;
    /** The text of a scenario or a stack file was pasted. */
    onfile: (text: string) => void;
    /** Enter was pressed on an empty line. */
    onempty: () => void;
  }
  let { player, onedit, onfile, onempty }: Props = $props();

  /** Only the last so many entries are written out. */
  const COUNT_MAX = 150;
  const MARGIN_PX = 8;

  let line = $state("");
  let field: HTMLTextAreaElement | undefined = $state();
  let log: HTMLElement | undefined = $state();
  let input = $state.raw<Input>();
  let words = $derived(input?.words ?? []);

  /** The first picture does not need what keys and pastes do. */
  const inputPart = painted.then(async () => {
    const { Input } = await import("./input.svelte");
    return (input = new Input(player, { text: () => line, fill, field: () => field, onedit, onfile }));
  });

  /** What is done before that has come is done then, in the same order. */
  function use(act: (input: Input) => void) {
    if (input) return act(input);
    player.clock.typing += 1;
    void inputPart.then(act).finally(() => (player.clock.typing -= 1));
  }

  let all = $derived(transcript(entries(player.lines), player.terminal.said));
  let now = $derived(player.frame?.now ?? 0);
  let past = $derived(all.findLastIndex((one) => one.at <= now + 0.5) + 1);
  let shown = $derived(cleared(all.slice(Math.max(0, past - COUNT_MAX), past), now + 0.5));
  let screens = $derived(new Map((player.frame?.screens ?? []).map((one) => [one.terminal, one.text])));
  let prompt = $derived(host(player.frame?.prompt ?? ""));
  /** The node of the console; empty inside a container. */
  let node = $derived(prompt.endsWith("$") ? prompt.slice(0, -1) : "");

  /** A manager that is up, while the node of the console is down. */
  let otherManager = $derived.by(() => {
    const nodes = player.view?.nodes ?? [];
    const isDown = nodes.some((one) => one.name === node && !one.is_up && !one.has_left && !one.is_booting);
    return isDown ? nodes.find((one) => one.role === "manager" && one.is_up)?.name : undefined;
  });

  /** How much there is to read: the end of it is what counts. */
  let length = $derived(
    [...shown.flatMap((one) => one.said.filter((part) => part.at <= now)), ...(player.frame?.screens ?? [])].reduce(
      (sum, { text }) => sum + text.length,
      past,
    ),
  );
  $effect(() => {
    void length;
    void tick().then(reveal);
  });

  /** Asks the layout for room for what the user's last line has printed, and shows long output from its start. */
  function reveal() {
    const [last, pane] = [log?.lastElementChild as HTMLElement | null, log?.closest<HTMLElement>(".work")];
    if (!log || !pane || !log.offsetParent) return;
    const isOwn = last && player.terminal.said.length > 0;
    const height = isOwn ? last.offsetHeight + pane.offsetHeight - log.clientHeight + MARGIN_PX : 0;
    pane.parentElement?.style.setProperty("--output", `${Math.min(height, pane.offsetHeight + spareHeight())}px`);
    // Of output that keeps coming, the newest part matters.
    const isWhole = last && !last.querySelector(".live") && last.querySelectorAll("pre:not(.code)").length <= 1;
    log.scrollTo({ top: last && (isWhole || !isOwn) ? last.offsetTop : log.scrollHeight });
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

  export const paste = (text: string) => use((it) => it.paste(text));

  /** Ctrl-C where a line has been typed that has not returned. */
  function leave(entry: Entry | undefined) {
    if (entry) void player.type(`interrupt ${entry.prompt.replace(/\$$/, "")}`, player.now);
  }

  function onpaste(event: ClipboardEvent) {
    const text = event.clipboardData?.getData("text/plain");
    // The page takes files.
    if (!text || event.clipboardData?.files.length) return;
    event.preventDefault();
    paste(text);
  }

  function onkeydown(event: KeyboardEvent) {
    // Letters of Korean, Japanese or Chinese are being put together.
    if (event.isComposing) return;
    const { key, code, shiftKey, ctrlKey } = event;
    // A line that ends with a backslash goes on.
    if (key === "Enter" && words.length === 0 && !shiftKey && !line.endsWith("\\")) {
      const typed = line;
      line = "";
      if (!typed && player.clock.typing === 0) onempty();
      use((it) => it.enter(typed));
    } else if (key === "Tab" && words.length === 0 && !shiftKey && line.trim()) use((it) => void it.complete());
    else if (code === "KeyC" && ctrlKey && field?.selectionStart === field?.selectionEnd) {
      leave(shown.findLast((entry) => entry.prompt === prompt && screens.has(entry.terminal ?? -1)));
    } else if (!input?.press(event)) return;
    event.preventDefault();
  }
</script>

<!-- svelte-ignore a11y_click_events_have_key_events, a11y_no_static_element_interactions -->
<div class="console" onclick={(event) => event.target === log && field?.focus()}>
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
          {#if part.at <= now}<pre class={part.kind === "error" && !hasFailed(entry) ? "output" : part.kind}><Printed
                text={withoutTaskRows(part.text)}
              /></pre>{/if}
        {/each}
        {#if screen !== undefined}
          <pre class="live">{withoutTaskRows(screen).trimEnd()}</pre>
          <button class="leave" onclick={() => leave(entry)} title={t.leaveLine}>Ctrl-C</button>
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
  {#if input?.note}<p class="tip" role="status"><Prose text={input.note} /></p>{/if}
  {#if player.terminal.dropped.length > 0}
    <p class="dropped" role="status">
      {t.dropped(player.terminal.dropped.length)} <span class="mono">{player.terminal.dropped[0]}</span>
      <button class="outlined" onclick={() => void player.type("undo")}>{t.undo}</button>
    </p>
  {/if}
  <div class="line mono">
    <span class="muted">{prompt}</span>
    <textarea
      bind:this={field}
      bind:value={line}
      rows={Math.min(6, line.split("\n").length)}
      {onkeydown}
      {onpaste}
      oninput={() => input?.edited()}
      onblur={() => input?.close()}
      placeholder={t.consoleHint}
      aria-label={t.consoleInput}
      aria-controls="completions"
      aria-autocomplete="list"
      aria-activedescendant={words.length > 0 ? `completion-${input?.chosen}` : undefined}
      autocomplete="off"
      autocapitalize="off"
      spellcheck="false"></textarea>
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
    height: 100%;
    display: flex;
    flex-direction: column;
  }
  .tools {
    position: absolute;
    right: 0.9rem;
    top: -1.9rem;
    font-size: max(var(--least), 12px);
  }
  .tools select {
    padding-block: 0;
  }
  .tip {
    margin: 0;
    padding: 0.3rem 0.8rem;
    font-size: max(var(--least), 13px);
    color: var(--muted);
  }
  .tip :is(a, button) {
    padding-block: 0;
    color: var(--accent);
  }
  .dropped {
    margin: 0.3rem 1.25rem 0;
    font-size: max(var(--least), 12.5px);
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
    position: relative;
    flex: 1;
    min-height: 0;
    overflow: auto;
    padding: 0 1.25rem;
    font-size: max(var(--least), 12px);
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
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  .leave {
    border: 1px solid var(--line-strong);
    padding: 0 0.4rem;
    margin: 0.15rem 0;
    color: var(--muted);
    font-size: max(var(--least), 11px);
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
    font-size: max(var(--least), 13px);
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
