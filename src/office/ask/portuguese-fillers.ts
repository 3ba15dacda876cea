/** Polite phrases around a question. Their words must not count: "só" also means "alone". */
const PORTUGUESE_POLITE = `
  só para saber, só pra saber, apenas para saber, só uma pergunta, queria só saber, só queria saber,
  só por curiosidade, só para confirmar, desculpa incomodar, sem pressa, uma última coisa,
  alguém sabe, alguém me diz, olá pessoal, oi pessoal, oi gente
`;

/** Words without influence on the meaning. */
export const PORTUGUESE_FILLERS = `${PORTUGUESE_POLITE},
  tem estado, tem sido, será do, será da, estou à porta, fez, fazendo, fala, diga, fale, aff, nossa,
  a, o, que, as, os, um, uma, de, do, da, dos, das, em, no, na, eh, nos, nas, num, numa, para, pra,
  ao, é, e, está, estão, esta, tão, estou, há, agora, por, favor, por favor, diz, me, mostra,
  mostre, dá, tem, temos, tens, ter, faz, fazer, ser, são, se, muito, muita, graus, valor, nível,
  neste, momento, neste momento, tá, ta, tao, eu, tu, nós, gostava, saber, ainda, já, demasiado,
  demais, acesa, acesas, tanto, tanta, bastante, um pouco, pouco, isto, isso, este, esse, essa, com,
  mas, é que, esteve, estava, estavam, estiveram, era, foi, houve, ficou, ficar, fica, alguma,
  algum, algumas, alguns, nenhuma, mim, meu, minha, nosso, só, também, tipo, lá, desde, durante,
  até, estar, pode, podem, consegues, sabes, dizer, às, haver, haja, pela, pelo, passa, passar,
  então, atual, atualmente, começou, valores, leitura, ir, fazia, acontece, acontecer, aqui, cá,
  dentro, seu, sua, ele, ela, eles, duma, dum, nuns, daqui, disto, dele, dela, pá, opa,
  não se aguenta, se aguenta, anda por aí, anda por cá, anda aí, para o almoço, continua, afinal,
  bocadinho, um bocadinho, diz-me, vou andando, quero saber, sr, senhor, senhora, dona,
  ou sou só eu, ou sou eu, ou é só a mim, gostava de saber, metade do, entretanto, pf, sff, pfv,
  pfvr, mt, assim, vc, você, acha, achas, pro, né, sabe, mesmo, a esta hora, marcando, a marcar,
  deixei, deixaram, deixou, acham, acham que, eu vou, kkk, kkkk, rs, manga curta, variação,
  monitorizas, marcava, deu, indo, por esta hora, alguma vez, no total, oxe, seguro, pelo menos,
  marcou, bot, em algum momento, nalgum momento, existe, existem
`;
