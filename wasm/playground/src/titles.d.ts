declare module "virtual:titles" {
  /** By the name of the file. */
  const titles: Record<string, string>;
  export default titles;
}

declare module "*.md?page" {
  const page: import("./core").MarkdownPage;
  export default page;
}
