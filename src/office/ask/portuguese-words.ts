import type { Qualities, Vocabulary } from "./language.ts";
import { PORTUGUESE_FILLERS } from "./portuguese-fillers.ts";
import { PORTUGUESE_REQUESTS } from "./portuguese-requests.ts";

const DEGREES: Qualities = {
  temperature: {
    above: "mais quente",
    below: "mais fria",
  },
  humidity: {
    above: "mais húmida",
    below: "mais seca",
  },
  co2: {
    above: "mais abafada, pior ar, ar pior, ar piorou, ar está pior, pior que, pior do que",
    below: `
      mais arejada, melhor ar, ar melhor, ar melhorou, ar está melhor, melhor que, melhor do que
    `,
  },
  sound: {
    above: "mais barulhenta, mais barulho, mais ruído",
    below: "mais silenciosa, menos barulho",
  },
  light: {
    above: "mais clara, mais luz",
    below: "mais escura, menos luz",
  },
};

export const PORTUGUESE_WORDS: Vocabulary = {
  qualities: {
    temperature: {
      above: `
        quente, calor, quentinho, aqueceu, a ferver, forno, sauna, estufa, assar, aquecer,
        abrasador, a suar, torrar, aquecido, esquentou, derretendo, a derreter, calorão,
        esquentando, esquentar, parou de esquentar, parou de aquecer
      `,
      below: `
        fria, frio, fresco, fresca, gelado, gelada, gelo, arrefeceu, gelar, esfriou, congelando,
        friozinho, fresquinho, fresquinha, esfriando
      `,
    },
    humidity: {
      above: "húmida, húmido, úmido, úmida, risco de mofo, risco de bolor",
      below: "seca, seco, umidificador, humidificador",
    },
    co2: {
      above: `
        abafada, abafado, ar mau, mau ar, ar pesado, pesado, ar viciado, sufocante, cheira mal,
        ar está mau, ruim, péssimo, ar está pesado, saturado, sono, co2 está alto
      `,
      below: "arejada, arejado, limpo, limpa, ar bom, bom ar, ar fresco, ar está bom, ar puro",
    },
    sound: {
      above: `
        barulhenta, barulhento, ruidoso, ruidosa, muito barulho, muito ruído, demasiado barulho,
        tanto barulho, barulheira
      `,
      below: `
        silenciosa, silencioso, calmo, calma, sossegado, sossegada, silêncio, tranquilo, tranquila,
        sossego, paz, em paz, sem barulho, sem ruído, pouco barulho
      `,
    },
    light: {
      above: "clara, claro, luminoso, luminosa, iluminado, iluminada",
      below: "escura, escuro, escuridão",
    },
    contact: {
      above: "fechada, fechado, fecharam",
      below: "aberta, aberto, abriram, abriu",
    },
  },
  degrees: DEGREES,
  // "Mais quente" is both.
  comparatives: DEGREES,
  more: { above: "mais", below: "menos" },
  counts: "um, duas, três, quatro, cinco, seis, sete, oito, nove, dez, onze, doze",
  endings: /s$/,
  most: {
    above: `
      maior, mais alta, mais alto, máxima, máximo, mais, pico, max, mais elevado, mais elevada,
      recorde, atingiu o pico
    `,
    below: "menor, mais baixa, mais baixo, mínima, mínimo, menos, min",
  },
  levels: { above: "alto, alta, elevado, elevada", below: "baixo, baixa" },
  limits: {
    above: `
      acima, mais de, superior, passou dos, passou de, passou os, ultrapassou, chegou aos, atingiu,
      passaram de, passaram dos, passaram os, ultrapassaram
    `,
    below: "abaixo, menos de, inferior, baixou dos, desceu dos",
  },
  words: {
    ...PORTUGUESE_REQUESTS,
    rank: `
      segunda mais, segunda sala mais, terceira mais, terceira sala mais, duas, três, ordenar,
      ordenadas, ranking, top 3, por ordem, mais perto de, mais perto dos
    `,
    ideal: `
      ideal, recomendado, recomendada, o que significa, o que quer dizer, aceitável, perigoso,
      limite, saudável, faz mal
    `,
    be: "está, estão, é, há, tá, são, ta",
    howTo: `
      como posso, como é que posso, como faço para, como se, onde posso mudar, como mudo,
      como altero
    `,
    within: "daqui a, dentro de",
    not: "não, nem, nunca, sem, nenhum, nenhuma",
    or: "ou",
    stayed: "manteve, o tempo todo, esteve sempre, inteira, inteiro",
    lamp: `
      acesa, acesas, apagada, apagaram, apagou, acenderam, acendeu, ligada, desligada, ligaram,
      desligaram
    `,
    how: "quão, como, como está, como estão",
    why: "porque, porque é que, por que é que, pq, qual a razão, por quê",
    than: `
      do que, que, em relação a, comparado com, comparada com, versus, vs, compara, comparar,
      diferença, diferença entre
    `,
    except: `
      exceto, excepto, menos, sem contar, sem contar com, além de, além do, além da, para além de,
      tirando, fora, sem ser, a não ser, salvo, em vez de, em vez do, em vez da, não, que não seja
    `,
    sinceOpening: "desde o arejamento",
    ago: "atrás",
    range: "das, entre, entre as",
    order: `
      antes, antes de, antes da, antes do, depois, depois de, depois da, depois do, depois das,
      antes das, depois do almoço
    `,
    every: "todas, todos, cada, todas as salas, todas as, todos os, cada sala, tudo",
    since: `
      depois do almoço, desde o almoço, depois, depois das, desde, depois de, depois da, depois do
    `,
    at: "às, as, pelas, até as",
    trend: `
      a subir, a descer, a aquecer, a arrefecer, a aumentar, a diminuir, a ficar, a baixar,
      tendência, subiu, subir, aumentou, mudou, aqueceu, arrefeceu, subindo, baixando, descendo,
      caindo, aumentando, diminuindo, melhorando, piorando, a melhorar, a piorar, melhorou, piorou,
      desceu, baixou, diminuiu, ficando, esquentando, esfriando, estável, disparou, esfriou,
      esquentou, baixar, diminuir, caiu, parou de esquentar, parou de aquecer, parou de subir,
      esquentar, evoluiu
    `,
    was: "esteve, estiveram, estava, estavam, houve, foi, ficou, esteve cá, abriu, abriram, teve",
    which: `
      o que, que piso, que andar, qual, quais, que sala, que salas, lista, quais salas, a que valor,
      que sensores
    `,
    where: "onde, onde está, onde anda, onde para, por onde anda, cadê, kd, viste, alguém viu",
    who: "quem, quem é que, quem é, de quem é, quem tem, pertence, dono de, dono do",
    when: "quando, quando é que, a que horas, desde quando, que horas, às que horas",
    howLong: `
      há quanto tempo, quanto tempo, há quantas horas, durante quanto tempo, há qto tempo,
      há quanto tempo é que, há quantos minutos, há quantos dias, faz tempo, faz quanto tempo,
      há muito tempo
    `,
    last: `
      última vez, visto pela última vez, a última vez, último movimento,
      última vez que, primeiro, primeira,
      por último, mais cedo
    `,
    howMany: `
      quantos, número de, quanto, quanta, muita gente, muitas pessoas, tanta gente, quantas pessoas
    `,
    howOften: `
      quantas vezes, em que dias, que dias, em quantos dias, quantos dias, quantas horas,
      com que frequência
    `,
    anyone: `
      estamos, somos, alguém, pessoas, gente, pessoa, último movimento, mais alguém, ainda alguém,
      colegas, malta, há gente, ficou alguém, ficou lá alguém, ficou cá alguém, muita gente,
      muitas pessoas
    `,
    nobody: `
      ninguém, sozinho, sozinha, o último, a última, último, nenhuma pessoa, só, apenas, somente,
      sozinhos, sou o único, sou a única, única, único, sou a última pessoa
    `,
    everyone: `
      toda a gente, todo mundo, todo o mundo, todos, o pessoal, pessoal, os outros, toda gente,
      toda, a malta toda, malta toda, toda a malta, tudo cá
    `,
    free: `
      menos ocupada, menos cheia, com espaço, há espaço, há lugar, livre, vazio, vazia, disponível,
      disponíveis, desocupada, desocupado, vaga, vago, sem ninguém, sem movimento, liberado,
      liberada, liberou
    `,
    taken: `
      mais ocupada, mais cheia, mais gente, ocupado, ocupada, cheia, cheio, em uso, ocupação,
      a ser usada, a usar, usada, usando, ocupar, movimentada, movimentado, lotado, lotada
    `,
    gone: `
      saí, fui embora, fui para casa, saiu, saíram, foi embora, foram embora, já foi, já foram,
      foi se embora, foram se embora,
      já saiu, já saíram, sair, foi para casa, foram para casa, foram, foram todos, já foram todos,
      se foi, embora, fechou a loja, fechou o escritório, fechou tudo, fechou a porta
    `,
    absent: `
      ausente, fora, falta, faltam, em casa, a trabalhar de casa, teletrabalho, em teletrabalho,
      doente, de férias
    `,
    lockUp: `
      fechar o escritório, fechar, trancar, trancar a porta, fechar a porta, trancar tudo,
      ligar o alarme, posso fechar, fecho o escritório, tranco, fechar tudo, fecho tudo,
      ativar o alarme, apagar as luzes todas, apagar tudo, fecho a porta, fechar a loja
    `,
    here: "ao almoço, aqui, cá, por cá, por aqui, lá, no escritório, no gabinete, ai, dentro",
    arrived: `
      chegou, chegaram, veio, entrou, chegar, já chegou, apareceu, chegada, hora de chegada,
      abriu a loja, abriu o escritório, abriu a porta, apareceram, vieram, entraram, ja chegou,
      já chegaram, pela porta, passou pela porta, passaram pela porta, entra
    `,
    iam: "eu sou, sou, sou o, sou a, o meu mac é, o meu telemóvel é, meu ip, o meu ip, o meu mac",
    address: `
      ip de, ip do, ip da, ip, endereço de, endereço do, endereço da, endereço, endereço ip, mac,
      endereço mac, meu ip, o meu ip, o meu mac
    `,
    unowned: `
      dispositivos desconhecidos, dispositivo desconhecido, aparelhos desconhecidos,
      aparelho desconhecido, telemóveis desconhecidos, equipamentos desconhecidos
    `,
    device: `
      telemóvel, telemóveis, telefone, portátil, computador, computadores, tablet, iphone, ipad,
      dispositivo, pc, aparelho, macbook, relógio, celular, celulares, notebook
    `,
    nodes: `
      pi, raspberry, sensor, sensores, rede, sistema, raspberries, raspberry pi, detetor, detector,
      que sensores
    `,
    broken: `
      offline, avariado, avariada, problema, estragado, estragada, em baixo, falha, a falhar, erro,
      desligado, não funciona, não funcionam, parado, morto, errado, não está a funcionar,
      não responde, encravado, encravou, bloqueado, sinal de vida, último sinal de vida, caiu,
      caído, avaria, foi abaixo, mal, avariou, estragou, alertas, avisos, fora de serviço,
      fora do ar, travou, travado, com defeito, quebrado, parou, pifou, voltou,
      dispositivo fora do ar, dispositivos offline
    `,
    works: `
      funciona, funcionam, a funcionar, online, bem, ok, ligado, estado, em ordem, operacional,
      em cima, bom, normal, confortável, saudável, certo, a trabalhar, direito, funcionar,
      agradável, aceitável, suportável, decente, funcionando, respondendo, a responder, conectado,
      trabalhando, mais agradável
    `,
    all: `
      tudo, alguma coisa, algo, algum, alguma, todas, todos os, todas as, cada, clima, ambiente
    `,
    room: `
      sala, quarto, zona, espaço, área, divisão, divisões, que salas, todas as salas, quais salas,
      cada sala, canto, que sala
    `,
    rooms: `
      todas as salas, lista de salas, que salas há, que salas existem, quais são as salas,
      que salas temos, lista das salas, quais salas, que salas
    `,
    office: `
      escritório, edifício, casa, todo o lado, nalgum lado, nalgum sítio, em algum lado,
      nalguma parte,
      gabinete, geral, em geral, prédio, algum lado,
      empresa, algum sítio, loja
    `,
    otherRoom: `
      garagem, biblioteca, ginásio, academia, sótão, terraço, varanda, auditório, refeitório,
      cantina, corredor, banheiro, estúdio, arquivo, jardim, almoxarifado, depósito, armazém
    `,
    hardware: `
      cpu, processador, carga, memória, ram, disco, cartão sd, uptime, reiniciou, reiniciado,
      pouca bateria
    `,
    tips: `
      dicas, o que faço, o que fazemos, o que fazer, o que sugeres, o que eu faço,
      o que posso fazer, o que podemos fazer
    `,
    enough: "suficiente, o suficiente, suficientemente, bom para, boa para, adequada",
    self: `
      tenho, estou, estou com, estou a, temos, estamos, estamos com, sinto, faz, está um, que,
      está tanto, morro de, cheio de, cheia de, sinto me, estou morrendo de, morrendo de
    `,
    floor: "piso, andar, em que piso, em que andar, que piso, que andar, andares",
    set: `
      definiu, pôs, põe, pôr, define, definir, muda, mudar, mete, ajusta, coloca, regula, mexeu no,
      mexeu
    `,
    target: `
      regulado, regulada, programado, programada, definido, definida, alvo, objetivo, objectivo,
      meta, termostato, temperatura alvo, a quanto está, a quanto está posto, posto a,
      a quantos graus está posto, está posto, setpoint, pretendida, pretendido, desejada,
      configurada, configurado, ajustada, chegou na temperatura, chegou à temperatura,
      atingiu a temperatura, no valor certo, chegou na temperatura certa, pedida,
      temperatura pedida, temperatura certa, graus faltam, quantos graus faltam
    `,
    future: `
      amanhã, vai estar, vai ficar, próxima semana, previsão, mais logo, logo, vai,
      quanto tempo falta, quanto falta, quanto tempo até, vem, volta, vai voltar, vai chegar,
      ainda vem, vai ser, avisa, avisa me, avisem me, alerta me, notifica me
    `,
    mean: `
      o costume, costume, habitual, média, em média, normalmente, médio, costuma, habitualmente,
      sempre, em geral, geralmente, o normal, que o normal, do que o normal
    `,
    fahrenheit: "fahrenheit, f, em f, graus fahrenheit, em fahrenheit",
    source: `
      fonte, que sensor, qual sensor, quão recente, de que sensor, medido, medida, atualizado,
      como sabes, última leitura, de quando é, de quando são, idade, atualizada, última atualização,
      último sinal de vida, a última leitura
    `,
  },
  times: {
    month: "mês, meses, este mês",
    today: "hoje",
    yesterday: "ontem",
    dayBefore: "anteontem, antes de ontem",
    morning: "manhã, de manhã, esta manhã, hoje de manhã, cedo",
    afternoon: "tarde, à tarde, esta tarde, de tarde, tardezinha",
    evening: "ao anoitecer, ao início da noite",
    night: `
      noite, à noite, esta noite, de noite, durante a noite, ontem à noite, desta noite
    `,
    earlyHours: "madrugada, de madrugada, esta madrugada",
    past: `
      última, últimos, passada, passado, nas últimas, nos últimos, histórico, gráfico, evolução,
      dia todo, o dia todo
    `,
    minute: "minuto, mins",
    hour: "hora, uma hora",
    day: "dia",
    week: "semana, esta semana, nesta semana, desta semana",
    lastWeek: "semana passada",
    weekend: "fim de semana, no fim de semana",
    noon: "meio dia, hora de almoço, hora do almoço, ao almoço, depois do almoço, desde o almoço",
    am: "h, da manhã",
    pm: "da tarde, da noite",
    sun: "domingo",
    mon: "segunda, segunda feira",
    tue: "terça, terça feira",
    wed: "quarta, quarta feira",
    thu: "quinta, quinta feira",
    fri: "sexta, sexta feira",
    sat: "sábado",
  },
  fillers: PORTUGUESE_FILLERS,
  abbreviations: {
    alguém: "alg, alguem, algm",
    quem: "qm",
    quando: "qd, qdo, qnd",
    estava: "tava, tavam",
    estou: "to, tou",
    quantos: "qts, qtos",
    quantas: "qtas",
    também: "tb, tbm",
    tudo: "td",
    todos: "tds",
    hoje: "hj",
    quanto: "qto",
    ninguém: "ngm",
    agora: "agr",
    reunião: "reuniao",
    que: "k, q",
    telemóvel: "tlm, telemovel, tm",
    escritório: "esc",
    temperatura: "tmp",
  },
  rooms: {
    kitchen: "cozinha, copa",
    lab: "laboratório",
    "meeting room": `
      sala de reuniões, sala de reunião, sala das reuniões, sala reunião, sala reuniões
    `,
    "open space": "espaço aberto, sala grande, sala aberta, openspace",
    reception: "receção, recepção, entrada",
    entrance: "entrada, receção, recepção",
    lobby: "átrio, entrada, receção, recepção",
    hallway: "corredor",
    corridor: "corredor",
    "conference room": "sala de conferências, sala de reuniões, sala de reunião",
    library: "biblioteca",
    workshop: "oficina",
    garage: "garagem",
    attic: "sótão",
    studio: "estúdio",
    lounge: "sala de estar",
    storage: "armazém, arrumos, arrecadação",
    "server room": `
      sala de servidores, sala dos servidores, servidores, sala do servidor, servidor
    `,
  },
};
