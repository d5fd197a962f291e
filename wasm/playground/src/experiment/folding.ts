/** With more than two variants, a phone shows all answers and one picture, since smaller ones could not be read. */
import { MediaQuery } from "svelte/reactivity";
import type { Experiment } from "./experiment.svelte";

const PHONE_PICTURE_COUNT = 2;
const phone = new MediaQuery("max-width: 699.9px");

export const showsOnePicture = ({ columns }: Experiment) => phone.current && columns.length > PHONE_PICTURE_COUNT;
