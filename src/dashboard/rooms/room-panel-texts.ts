import { useLocale } from "../texts/locale.ts";

const ENGLISH = {
  newRoom: "New room",
  settings: "Room settings",
  add: "Add",
  floorHint: "Only needed if the office has several.",
  bookable: "Can be booked",
  bookableHint: "Untick it for a room that people share, such as a kitchen.",
  calendar: "Calendar",
  calendarHint: "The secret iCal (ICS) address of the room’s calendar.",
  calendarIsSet: "A calendar is connected. A new iCal (ICS) address replaces it.",
  removeCalendar: "Remove the calendar",
  reading: "Reading the calendar …",
  found: (count: number) => `The calendar works. Bookings in the next week: ${count}.`,
  skipped: (count: number) => `Events that can't be read: ${count}.`,
  badName: "A name needs at least one letter or digit.",
  nameTaken: (name: string) => `“${name}” already means another room. Choose another name.`,
  delete: "Delete",
  deleteHint: "Its history stays.",
  deleteQuestion: (room: string) =>
    `Delete “${room}” with its targets, rules, calendar and links? Its history stays.`,
  notEmpty: (room: string) => `“${room}” is not empty. Move or remove these first:`,
};

const PORTUGUESE: typeof ENGLISH = {
  newRoom: "Nova sala",
  settings: "Definições da sala",
  add: "Adicionar",
  floorHint: "Só é preciso se o escritório tiver vários.",
  bookable: "Pode ser reservada",
  bookableHint: "Desmarque numa sala partilhada, como a cozinha.",
  calendar: "Calendário",
  calendarHint: "O endereço iCal (ICS) secreto do calendário da sala.",
  calendarIsSet: "Há um calendário ligado. Um novo endereço iCal (ICS) substitui-o.",
  removeCalendar: "Remover o calendário",
  reading: "A ler o calendário …",
  found: (count) => `O calendário funciona. Reservas na próxima semana: ${count}.`,
  skipped: (count) => `Eventos ilegíveis: ${count}.`,
  badName: "Um nome precisa de pelo menos uma letra ou um algarismo.",
  nameTaken: (name) => `“${name}” já designa outra sala. Escolha outro nome.`,
  delete: "Eliminar",
  deleteHint: "O histórico fica guardado.",
  deleteQuestion: (room) =>
    `Eliminar “${room}” com os seus alvos, regras, calendário e links? O histórico fica guardado.`,
  notEmpty: (room) => `“${room}” não está vazia. Primeiro mude ou remova:`,
};

export function useRoomPanelTexts() {
  return useLocale().settings.language === "pt" ? PORTUGUESE : ENGLISH;
}
