/** The names of the variants in the project's experiments. */
import { language } from "../messages";

export const ko = new Map<string, string>([]);

export const shownName = (name: string) => (language === "ko" && ko.get(name)) || name;
