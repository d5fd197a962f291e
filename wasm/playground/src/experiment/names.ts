/** The names of the variants in the project's experiments, in the language of the page. */
import { language } from "../messages";
import { variants } from "../messages/variants.ko";

export const shownName = (name: string) => (language === "ko" && variants.get(name)) || name;
