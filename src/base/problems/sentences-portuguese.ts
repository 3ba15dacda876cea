import type { ProblemType } from "./problem-types.ts";

export const PORTUGUESE_SENTENCES: Readonly<Record<ProblemType, string>> = {
  "pi-lost": "sem contacto: verifique a alimentação e a rede",
  "pi-stopped": "foi parado: inicie-o de novo, ou remova-o",
  "pi-restarting": "está a reiniciar como previsto: aguarde uns minutos",
  "pi-cut-off":
    "alcança {reached} de {others} outros Pis: verifique a rede e a alimentação dos outros",
  "pi-outdated": "a versão {version} é anterior à {newest} de outros Pis: atualize-o",
  "update-went-back":
    "a versão {version} falhou nele e a atualização parou: veja porquê em Pis, e retome-a lá",
  "update-vanished":
    "ficou offline ao testar a versão {version} e a atualização parou: verifique-o, ou " +
    "retome-a em Pis",
  "update-stuck":
    "a atualização para {version} espera por ele há uma hora: verifique-o, ou retome-a em Pis",
  "update-not-installed":
    "não conseguiu instalar a versão {version}, e tenta de hora a hora: veja porquê em Pis",
  "update-source-lost":
    "não consegue ler a fonte das versões: verifique o acesso à Internet e o proxy do apt, ou " +
    "desligue as atualizações automáticas em Pis",
  "pi-needs-restart": "há atualizações do sistema à espera de um reinício: reinicie-o em Pis",
  "data-unreadable": "não consegue ler alguns dados de {pi}: atualize-o",
  "recovery-key-unsaved":
    "a chave de recuperação ainda está num Pi: o proprietário tem de a guardar e confirmar",
  "store-failing": "não consegue escrever ({reason}): verifique o disco",
  "store-full":
    "tem {entries} registos, o máximo permitido, e não guarda novos dispositivos nem " +
    "leituras: apague valores pretendidos antigos, ou defina-os através de outro Pi",
  "history-failing": "o histórico não é guardado ({reason}): verifique o disco",
  "discovery-failing": "o mDNS não funciona ({detail}): verifique a rede",
  "machine-failing": '"watercooler doctor" encontrou uma avaria: {detail}',
  "pi-removed":
    "foi removido do escritório: execute sudo watercooler join CODE --leave com um novo " +
    "código",
  "pi-refused":
    "os outros Pis recusam este, porque ele ou o seu código foi removido: execute sudo " +
    "watercooler join CODE --leave com um novo código",
  "card-copied":
    "outro Pi tem uma cópia deste cartão: execute lá sudo watercooler join CODE --leave",
  "memory-exceeded":
    "reiniciou porque usou demasiada memória: se voltar a acontecer, atualize o Watercooler " +
    'ou comunique o erro com o resultado de "journalctl -u watercooler"',
  "disk-low": '{free_mb} MB livres: liberte espaço, por exemplo com "sudo apt-get clean"',
  "history-full":
    "o histórico não tem mais espaço, e as leituras antigas saem mais cedo: liberte espaço no " +
    "cartão, ou guarde-as por menos tempo em Configuração, Ligações",
  "file-damaged":
    "um ficheiro danificado foi movido para {file}: substitua o cartão se voltar a acontecer",
  "clock-unset": "o relógio não foi acertado, indica {time}: execute sudo timedatectl set-ntp true",
  "clock-wrong":
    "o relógio indica {time}, os outros {office_time}: execute sudo timedatectl set-ntp true",
  "configuration-refused":
    "o novo ficheiro tem um erro, por isso usa o antigo: corrija-o e recarregue. Para ver " +
    "a linha: systemctl status watercooler",
  "certificate-expiring":
    'o certificado expira a {day}: renove-o e execute "sudo systemctl reload watercooler"',
  "certificate-expired":
    'o certificado expirou a {day}: renove-o e execute "sudo systemctl reload watercooler"',
  "public-address-refused":
    "recusou o endereço público {ip}: bloqueie-o na firewall. Se for do seu escritório, " +
    "junte-o a access.networks",
  "neighbours-unreadable": "não consegue ver quem está na rede: {detail}",
  "too-many-problems": 'tem mais {count} problemas: execute "watercooler status" neste Pi',
  "too-many-pages": "há mais de {most} páginas abertas aqui: abra algumas noutro Pi",
  "too-many-hosts":
    "uma sub-rede tem mais de {most} dispositivos, e só os registados aparecem de certeza: " +
    "defina neighbours.record como registered",
  "too-many-finds": "só mostra {most} dispositivos novos: adicione alguns",
  "too-many-announced-devices":
    "o broker MQTT anuncia demasiados dispositivos: remova os antigos do broker",
  "answer-too-long":
    "{address} anuncia um dispositivo, mas envia muito mais do que um verdadeiro, e é ignorado: " +
    "verifique essa máquina",
  "link-share-full":
    "um link já guardou aqui tudo o que pode: procure-o no registo e revogue-o em Configuração, " +
    "Acesso",
  "visitor-share-full":
    "os visitantes já guardaram aqui tudo o que podem: remova os telemóveis que ninguém conhece, " +
    "ou use outro Pi",
  "too-many-outputs":
    "controla {count} aparelhos, e só guarda as últimas {kept} mudanças de cada um: passe " +
    "alguns para outros Pis",
  "too-many-rules": "{device} só segue {most} regras: remova algumas",
  "too-many-rooms": "não consegue guardar o nome de {room}: dê-lhe o nome na página",
  "too-many-doors": "um Pi conta no máximo em {most} portas: passe {device} para outro Pi",
  "too-many-door-counters":
    "mais de {most} Pis contam em {room}, e a contagem não pode ser reposta: use lá menos Pis",
  "too-many-series":
    "o histórico de {device} não é guardado, porque há demasiados: remova dispositivos, ou " +
    "passe-os para outro Pi",
  "history-deleted":
    "o histórico de {device} anterior a uma mudança ou remoção foi apagado, para dar lugar a " +
    "novos dispositivos: passe alguns para outro Pi",
  "history-has-gaps":
    "o histórico de {device} tem falhas, porque o relógio do seu Pi salta ou o disco deste Pi " +
    "falha: verifique ambos",
  "history-flooded":
    "o histórico de {device} tem falhas, porque o seu Pi envia demasiadas leituras: dê um " +
    "intervalo maior aos sensores",
  "settings-lost":
    "não tem espaço para {count} definições que outro Pi guardava: verifique dispositivos e " +
    "regras",
  "clocks-differ":
    "os relógios de {pi} e {other_pi} diferem: no que está errado, execute sudo timedatectl " +
    "set-ntp true",
  "identity-shared":
    "dois Pis usam a identidade de {pi}: pare o do cartão copiado e reinicie o outro",
  "pi-flooding": "{pi} escreve mais do que um Pi pode: verifique esse Pi",
  "pi-blocked":
    "{pi} enviou mensagens inválidas e está bloqueado por algum tempo: verifique esse Pi",
  "change-forged":
    "{pi} falsificou uma alteração, que nenhum Pi aplica: pode estar comprometido, remova-o",
  "office-name-taken":
    "{address} responde por {host} e não é um Pi deste escritório. Não escreva lá " +
    "palavras-passe. Remova essa máquina, ou mude api.office_name",
  "other-office":
    "há outro escritório nesta rede. Para trazer o seu Pi, crie um código e execute lá " +
    "({address}): sudo watercooler join CODE --leave",
  "administrators-change-lost":
    "perdeu-se uma alteração dos administradores enquanto a rede esteve cortada, e pode " +
    "faltar um novo: o proprietário tem de o adicionar outra vez",
  "too-many-pis":
    "não tem espaço para mais Pis e ignora {count}: remova um Pi que tenha sido roubado, revogue " +
    "o seu código e remova os Pis que não conhece ou não usa",
  "join-code-overused":
    "entraram {used} Pis com um código para {uses}, porque um cartão foi roubado ou a rede " +
    "esteve cortada: revogue o código e mantenha só os Pis que conhece",
  "settings-refused": "não aplicado: {keys}. Os administradores veem o motivo em Configuração",
  "time-zone-unknown":
    "os Pis usam UTC, porque não conhecem o fuso do escritório: defina office.time_zone",
  "rule-ignored":
    'uma regra para "{device}" é ignorada, porque as regras não aquecem nem arrefecem: use o ' +
    "termóstato da sala",
  "rule-without-device":
    'uma regra liga "{device}", mas não encontra esse aparelho: indique o id ou o tipo em ' +
    "Configuração, Regras",
  "integrations-failing":
    "as integrações estão desligadas ({detail}): instale o Watercooler de novo",
  "influx-failing":
    "não é possível escrever no InfluxDB em {host} ({reason}): verifique-o em " +
    "Configuração, Ligações",
  "chat-failing":
    "não é possível ligar a {service} ({reason}): verifique-o em Configuração, Ligações",
  "destination-failing":
    "não é possível enviar para {destination} ({reason}): verifique-o em Configuração, Alertas",
  "pi-without-broker":
    "não chega ao broker MQTT ({reason}), mas outros Pis chegam: verifique a rede deste Pi",
  "broker-unreachable":
    "não é possível usar o broker MQTT ({reason}): verifique-o em Configuração, Ligações",
  "device-failing": "não funciona, verifique-o: {detail}",
  "device-without-broker":
    "não é possível usar o broker MQTT ({reason}): verifique-o em Configuração, Ligações",
  "device-needs-broker": "o escritório não tem broker MQTT: adicione um em Configuração, Ligações",
  "device-offline": "está offline: verifique a alimentação e o gateway, como o Zigbee2MQTT",
  "device-unannounced": "o broker não o anuncia: ative a descoberta, ou reinicie o Zigbee2MQTT",
  "device-unreachable":
    "sem resposta de {address} ({reason}): verifique a alimentação e o endereço",
  "device-hanging": "o aparelho não responde: verifique a alimentação e o endereço",
  "device-address-taken": "outro aparelho tem agora o endereço {address}: indique o novo endereço",
  "device-password-wrong": "o aparelho recusa a autenticação: verifique a palavra-passe",
  "board-key-missing": "precisa da chave de encriptação: indique-a como palavra-passe",
  "board-key-unused": "não usa esta chave de encriptação: verifique ou remova a palavra-passe",
  "bluetooth-key-missing": "encripta os valores: indique a chave nas definições",
  "bluetooth-key-wrong":
    "a chave está errada: indique nas definições os 32 algarismos e letras da aplicação",
  "bluetooth-key-unused": "não encripta os valores: ative isso na aplicação, ou remova a chave",
  "bluetooth-format-unknown":
    "o formato não é legível: instale o firmware pvvx, se for compatível, e escolha BTHome",
  "bluetooth-values-off": 'não envia valores: ative "Smart Home integrations" na aplicação',
  "sensor-silent":
    "não envia nada há mais de {silent_s}: verifique a pilha ou a alimentação, e o alcance",
  "sensor-without-values":
    "sem valores há mais de {silent_s}: verifique o que os envia, ou ponha em " +
    "update_interval o tempo entre dois",
  "sensor-awaited":
    "não enviou nada desde que voltou a estar acessível: espere, ou carregue no botão",
  "sensor-stuck":
    "um valor ({kind}) é exatamente {value} há mais de {stuck_s}, por isso não é usado: " +
    "desligue o sensor por um momento, ou substitua-o",
  "sensor-channel-unchosen":
    "não se sabe qual dos valores conta ({names}): escolha um na página do aparelho",
  "sensor-chatty": "envia demasiadas vezes e está a ser travado: verifique as definições e a pilha",
  "plug-tripped": "a proteção desligou-o ({protection}): verifique a carga, e depois ligue-o",
  "plug-disobeying": "o aparelho responde, mas não liga nem desliga: verifique as definições dele",
  "plug-silent":
    "não confirma os comandos: verifique a alimentação e o alcance, ou tire-o da tomada",
  "plug-setting-wrong": 'está acessível, mas não dá resposta: escreva "{command}" na consola dele',
  "plug-unsafe-at-start":
    'um corte de luz anula o temporizador: ponha "power on" em {state} na página da tomada',
  "relay-stuck":
    "está desligado, mas ainda consome: o relé colou, por isso tire-o da tomada e substitua-o",
  "unit-unconfirmed":
    "o ar condicionado não confirma o modo e a temperatura: verifique a corrente e a ligação",
  "valve-unconfirmed": "a válvula não confirma a temperatura pedida: verifique a pilha e o alcance",
  "valve-off":
    "a válvula está desligada: rode o manípulo, ou defina em regulates_in o modo em que mantém " +
    'uma temperatura. Consulte o modelo, porque alguns ficam sempre abertos em "heat"',
  "valve-mode-unknown":
    "o seu modo é desconhecido: escolha na própria válvula o modo em que mantém uma " +
    "temperatura, e depois defina esse modo em regulates_in",
  "valve-mode-auto":
    'em "auto" pode seguir o seu próprio horário: defina em regulates_in o modo em que mantém ' +
    'uma temperatura. Consulte o modelo, porque alguns ficam sempre abertos em "heat"',
  "valve-preset":
    'o seu programa "{preset}" contraria o termóstato: escolha outro no aparelho, como "manual"',
  "valve-room-cold":
    "a sala continua muito abaixo da temperatura pretendida: verifique a caldeira, as " +
    "janelas e se a válvula abre",
  "valve-room-warm":
    "a sala continua muito acima da temperatura pretendida: se o radiador está quente, " +
    'verifique o encaixe e o modo da válvula, porque algumas ficam sempre abertas em "heat"',
  "heating-without-effect":
    "funcionou {run_s}, mas {room} não aqueceu: verifique o interruptor e o termóstato " +
    "dele, as janelas e o sensor",
  "heating-limited":
    "funcionou o tempo máximo sem aquecer a sala, por isso só funciona parte do tempo: " +
    'verifique o aquecedor, as janelas e o sensor, e depois escolha "Voltar a aquecer sem ' +
    'limite" ou execute "watercooler outputs confirm"',
  "cooling-without-effect":
    "funcionou {run_s}, mas {room} não arrefeceu: verifique o interruptor e o termóstato " +
    "dele, as janelas e o sensor",
  "sharing-impossible":
    "só o aquecimento e o arrefecimento podem servir várias salas: remova for_rooms",
  "shared-room-unknown": 'não existe a sala "{room}": corrija for_rooms',
  "device-without-pi": "o seu Pi foi removido: escolha outro Pi, ou remova-o",
  "device-without-room": "o seu Pi foi removido: escolha-lhe uma sala",
  "device-left-on": "o seu Pi está offline, e pode continuar ligado: desligue-o à mão",
  "battery-low": "a pilha está fraca ({percent} %): substitua-a",
  "request-lost": "o último pedido chegou tarde demais, ou acabou mais cedo: repita-o",
  "request-waiting":
    "o último pedido está guardado, e espera que o seu Pi volte: verifique esse Pi",
  "calendar-failing": "não é possível ler o calendário, verifique o endereço: {reason}",
  "host-missing": "não responde na rede: verifique a alimentação e o cabo",
  "host-unwatched": "nenhum Pi o vê, por isso não é vigiado: a página Rede explica porquê",
  "thermostat-paused":
    "o termóstato está em pausa, porque a sala não tem uma temperatura recente: verifique o " +
    "termómetro, ou adicione um",
  "room-silent": "não tem valores recentes: verifique os sensores e o seu Pi",
  "value-old": "um valor de {device} é antigo: verifique esse sensor",
  "room-stuffy": "o ar tem {ppm} ppm de CO2: abra uma janela",
  "room-warm":
    "tem {temperature_c}, acima de {limit_c}: verifique o aquecimento, o arrefecimento e os " +
    "estores",
  "room-cold": "tem {temperature_c}, abaixo de {limit_c}: verifique o aquecimento e as janelas",
};
