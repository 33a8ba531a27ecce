// Names and colors of guests. They follow from the session key, so every screen shows the same.
// The terminal has the rule of the names in ../names.go.
import { language } from "./text.js";

/**
 * Each page has both languages, because a phone must show the name that a projector in the other one uses.
 * @type {Record<string, string[]>}
 */
const animals = {
  en: [
    "Otter", "Panda", "Tiger", "Lion", "Fox", "Wolf", "Bear", "Deer", "Horse", "Zebra",
    "Camel", "Koala", "Hare", "Cat", "Lynx", "Seal", "Whale", "Shark", "Crab", "Frog",
    "Eagle", "Owl", "Swan", "Crane", "Dove", "Lark", "Gull", "Bee", "Yak", "Rhino",
    "Hippo", "Bison", "Moose", "Llama", "Gecko", "Puma", "Heron", "Parrot", "Beaver", "Dolphin",
  ],
  zh: [
    "水獭", "熊猫", "老虎", "狮子", "狐狸", "灰狼", "棕熊", "小鹿", "骏马", "斑马",
    "骆驼", "考拉", "野兔", "小猫", "猞猁", "海豹", "鲸鱼", "鲨鱼", "螃蟹", "青蛙",
    "老鹰", "猫头鹰", "天鹅", "仙鹤", "白鸽", "云雀", "海鸥", "蜜蜂", "牦牛", "犀牛",
    "河马", "野牛", "驼鹿", "羊驼", "壁虎", "美洲狮", "苍鹭", "鹦鹉", "河狸", "海豚",
  ],
};
const colors = 10; // the classes g0 to g9 of style.css

/** @type {(session: string, index: number) => number} */
const wordOf = (session, index) => parseInt(session.slice(4 * index, 4 * index + 4), 16) || 0;

/**
 * @param {string} session
 * @param {string[]} words
 */
const nameFrom = (session, words) => `${words[wordOf(session, 0) % words.length]} ${10 + (wordOf(session, 1) % 90)}`;

/**
 * Returns a name such as "Otter 42". In about one of 100 classes of 28, two guests share both name and color.
 * @param {string} session
 */
export const guestName = (session) => nameFrom(session, animals[language]);

/**
 * Returns the names of a guest in the languages other than the reader's.
 * @param {string} session
 */
export const otherGuestNames = (session) => Object.entries(animals)
  .filter(([lang]) => lang !== language)
  .map(([lang, words]) => ({ lang, name: nameFrom(session, words) }));

/**
 * Returns the class that colors a guest.
 * @param {string} session
 */
export const guestColor = (session) => `g${wordOf(session, 2) % colors}`;
