import type { RequestTag, Vocabulary } from "./language.ts";

/** Manners, requests, and things that no sensor measures. */
export const PORTUGUESE_REQUESTS: Pick<Vocabulary["words"], RequestTag> = {
  help: `
    ajuda, socorro, o que sabes, o que posso perguntar, comandos, o que fazes, o que sabes fazer,
    ajuda me, como funciona, como funciona isto, exemplos, que posso perguntar, podes ajudar,
    o que consegues fazer, o que podes fazer, falas inglês, fala inglês, falas português,
    fala português, podes ajudar me, pode me ajudar, sou nova aqui, sou novo aqui
  `,
  hello: `
    olá, oi, bom dia, boa tarde, boa noite, viva, tudo bem, ola a todos, como estás, como vais,
    boas, hey, então tudo bem, tudo bom, alo, bom dia a todos, boa tarde a todos, olá a todos,
    boa noite a todos, e aí beleza, e aí
  `,
  thanks: `
    obrigado, obrigada, obg, obrigadão, muito obrigado, muito obrigada, valeu, fixe, boa, ótimo,
    excelente, perfeito, thanks, agradecido, agradecida, obrigadinho, brigado, brigada, vlw,
    obrigadíssima, obrigadíssimo, bom trabalho, parabéns
  `,
  bye: `
    adeus, até logo, até amanhã, tchau, xau, bom fim de semana, até mais, até segunda, até já,
    falou, bom descanso
  `,
  about: `
    quem és, quem és tu, o que és, o que és tu, como te chamas, és um robô, és um bot, és humano,
    qual é o teu nome, o que é isto, és real
  `,
  understood: "ok, certo, está bem, percebi, desculpa, deixa lá, beleza, entendi, enganei me",
  news: `
    resumo, novidades, o que aconteceu, o que se passou, aconteceu alguma coisa,
    alguma coisa estranha, que se passa, o que se passa, o que perdi, o que é que perdi,
    como está o escritório, como vai o escritório, como vão as coisas, ponto de situação,
    alguma coisa de especial, algo estranho, algo de novo, alguma novidade, passou se alguma coisa,
    como estão as coisas, tudo bem no escritório, tudo bem por aí no escritório
  `,
  complaint: `
    estás errado, está errado isso, isso está errado, não é verdade, resposta errada, inútil,
    não foi isso que perguntei, não percebi, não entendi, não entende nada, não percebes nada
  `,
  passes: `
    contador, contador da porta, contador de pessoas, contagem da porta, quantas entradas,
    pela porta, passou pela porta, passaram pela porta, passaram na porta, passou na porta
  `,
  whichDay: "que dia, em que dia, qual dia, qual o dia, qual foi o dia, dia mais movimentado",
  leftOn: `
    esqueci me de alguma coisa, esqueci alguma coisa, esquecemos alguma coisa, ficou alguma coisa,
    desligar alguma coisa, alguma coisa ligada, alguma coisa aberta, tudo desligado, tudo fechado,
    tudo apagado, fechámos tudo, desligámos tudo, fecharam tudo, gastar energia, a gastar energia,
    desperdiçar energia, poupar energia, falta desligar alguma coisa, falta fechar alguma coisa,
    falta fechar alguma janela, ficou tudo desligado, ficou tudo fechado,
    deixámos alguma coisa ligada, deixei alguma coisa ligada, deixámos alguma coisa aberta,
    deixei alguma coisa aberta, está tudo desligado, luz em salas vazias, luzes em salas vazias,
    luz acesa em salas vazias, luzes acesas em salas vazias, fechar alguma janela,
    preciso fechar alguma janela
  `,
  find: `
    preciso, preciso de, procuro, arranja me, encontra, encontra me, onde posso, onde podemos,
    quero, queria, um sítio, sítio, lugar, um lugar, recomendas, sugere, melhor sala, melhor,
    onde é que posso, onde é que podemos, precisamos, precisamos de, procura, sala boa, boa sala,
    local, onde dá para, arranja, procurar, onde consigo, me indica, indica, me arruma, me acha,
    pra onde eu vou, para onde vou, pra onde vou, para onde posso ir, cantinho
  `,
  purpose: `
    chamada, usar, utilizar, fazer uma chamada, telefonar, reunião, reunir, reuniões, falar,
    concentrar, concentrar me, trabalhar, entrevista, videochamada, conversar, ligar, atender,
    atender uma chamada, telefonema, fazer um telefonema, sentar, conversa, trabalhar em paz,
    estudar, ler, pensar, descansar, fazer uma reunião, call, zoom, apresentação, falar ao telefone,
    reunirmos, ter uma reunião, receber um cliente, receber clientes, receber visitas
  `,
  should: `
    devo, devemos, devia, é preciso, vale a pena, convém, temos de, tenho de, é melhor,
    será que devo, preciso de abrir, é necessário, deveria, devíamos, posso, podemos, tenho que,
    temos que, ajuda se, será que, compensa, vale a pena ir, boa ideia, dá para ir, aconselhas,
    precisa, precisa de, achas que, acha que, abro, fecho, seria possível
  `,
  window: `
    abrir a janela, abrir uma janela, abrir as janelas, abro a janela, arejar, ventilar,
    abro uma janela, abrimos a janela, abrir janela, abrir, ventilação, abro as janelas,
    abrimos as janelas, abra a janela, ser arejada, ser arejado, ser ventilada
  `,
  heating: `
    aquecimento, ligar o aquecimento, ligo o aquecimento, casaco, aquecedor, levar casaco,
    vestir um casaco, camisola, ligamos o aquecimento, radiador, aumentar o aquecimento,
    trazer casaco
  `,
  act: `
    liga, desliga, acende, apaga, abre, fecha, encomenda, compra, manda, envia, toca, inicia,
    lembra me, imprime, tranca, traz, traz me, reinicia, podes ligar, podes abrir,
    podes desligar, podes fechar, aumenta, baixa, sobe, ativa, desativa, pede, faz me,
    faz um café, podes acender, podes apagar, aquece, arrefece, ligue, desligue, abra, feche,
    acenda, apague, abre a janela, abre as janelas
  `,
  book: `
    reserva, reservar, reservada, reservado, marcar, marca, marcada, marcação, cancela, cancelar,
    agendar
  `,
  topic: `
    ar condicionado, ac, ventoinha, wifi, wi fi, internet, vpn, impressora, projetor, café,
    máquina de café, leite, almoço, jantar, pequeno almoço, comida, ementa, menu, pizza, bolo,
    tempo lá fora, lá fora, chuva, chover, a chover, chove, estacionamento, carro, comboio,
    autocarro, trânsito, palavra passe, password, calendário, agenda, chefe, patrão, salário,
    férias, fatura, email, correio, encomendas, número de telefone, notícias, piada, futebol,
    chaves, que horas são, que dia é hoje, elevador, frigorífico, micro ondas, casa de banho,
    secretária, cadeira, cardápio, almoçar, número de telemóvel, número de celular, faz anos
  `,
  register: `
    registar, registo, registar me, registo me, registar o meu telemóvel,
    remover o meu telemóvel, inscrever, inscrever me, adicionar o meu telemóvel,
    apagar o meu telemóvel
  `,
};
