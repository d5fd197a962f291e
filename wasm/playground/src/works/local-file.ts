/**
 * Whether the page was opened without a web server. Its address is then useless to others and shows the user's
 * folders, and other local files may be able to read what it stores in the browser.
 */
export const isLocalFile = typeof location !== "undefined" && !["http:", "https:"].includes(location.protocol);
