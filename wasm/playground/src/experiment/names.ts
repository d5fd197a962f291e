/** The names of the variants and of their numbers, in the language of the page. */
import type { VariantNumber } from "../core";
import { language } from "../messages";
import { variants } from "../messages/variants.ko";
import { texts } from "./texts";

export const shownName = (name: string) => (language === "ko" && variants.get(name)) || name;

/** Returns what a number counts. Docker's flags keep their names. */
export const nounOf = ({ key, service }: VariantNumber) => texts.nouns[key]?.(service) ?? `${service} ${key}`.trim();

export const amountOf = ({ sign, value, unit }: VariantNumber) => `${sign}${value}${unit}`;

/** Returns a name for a variant with these `changes`, in which one of the `numbers` has `changed`. */
export function nameWith(changed: VariantNumber, numbers: VariantNumber[], changes: string[]): string {
  const variantNumbers = [changed, ...numbers.filter(({ variant }) => variant === changed.variant)];
  const parts = changes.map((change, index) => {
    const number = variantNumbers.find((candidate) => candidate.changes.includes(index));
    return number ? `${nounOf(number)} = ${amountOf(number)}` : change;
  });
  return [...new Set(parts)].join(", ");
}
