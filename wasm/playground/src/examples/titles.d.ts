declare module "virtual:titles" {
  /** By the name of the file. */
  const titles: Record<string, string>;
  export default titles;
}

declare module "*.md?page" {
  const page: import("../core").MarkdownPage;
  export default page;
}

/** The descriptions of the scenarios, by the names of their files. */
declare module "virtual:descriptions" {
  const descriptions: Record<string, string>;
  export default descriptions;
}

/** The Korean descriptions of the scenarios that have one in their file. */
declare module "virtual:descriptions-ko" {
  const descriptions: Record<string, string>;
  export default descriptions;
}
