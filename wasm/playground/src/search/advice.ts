/** A text of the core without its last clause, if that advises `--runs`: the page has no such option. */
export const withoutFlags = (text: string) => text.replace(/[:;,] [^:;,]*`--runs`[^:;,]*$/, "");
