/** Tells messages apart by their codes. */
import type { Message, MessageArgs } from "../core";

/** Whether a message has this code, which also decides the type of its arguments. */
export const hasCode = <Code extends keyof MessageArgs>(message: Message, code: Code): message is Message<Code> =>
  message.code === code;
