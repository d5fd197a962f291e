/** Addresses for the browser pane. */
import { leading } from "../build/actions";
import type { View } from "../core";

/** What a URL in a page means in the cluster; null if it leads elsewhere. Any node stands in for a placeholder. */
export function clusterAddress(url: string, view: View | null): string | null {
  const [, host, portAndPath = ""] = /^http:\/\/(<[^>]+>|[\w.-]+)((?::\d+)?(?:\/\S*)?)$/.exec(url) ?? [];
  if (!host) return null;

  const isAnyNode = host.startsWith("<") || host === "localhost" || host === "127.0.0.1";
  const node = isAnyNode ? leading(view) : view?.nodes.find(({ name, address }) => host === name || host === address);
  return node ? node.address + portAndPath : null;
}

/** The line that fetches an address; null if it is none. */
export const requestLine = (address: string) => (/^\w[^\s']*$/.test(address) ? `curl -sS -m 5 '${address}'` : null);
