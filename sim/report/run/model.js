// The recording, in typed arrays that are fast to iterate.

const packetKinds = ['SYN', 'data', 'ACK', 'FIN', 'RST', 'datagram', 'ICMP'];
const levels = ['trace', 'debug', 'info', 'warn', 'error'];
const Fate = { underWay: 0, arrived: 1, lost: 2 };
const Mark = { none: 0, started: 1, ended: 2, killed: 3, refused: 4, synced: 5, failed: 6, undone: 7, state: 8 };
const bit = { syn: 4, ack: 8, fin: 16, rst: 32, probe: 64, duplicate: 128, again: 256, refuses: 2048 };

function readData() {
  return JSON.parse(byId('data').textContent);
}

function kindOfPacket(bits, payload) {
  const protocol = bits & 3;
  if (protocol === 1) return 5;
  if (protocol === 2) return 6;
  if (bits & bit.rst) return 4;
  if (bits & bit.syn) return 0;
  if (bits & bit.fin) return 3;
  return payload > 0 ? 1 : 2;
}

// Restores a column that is stored as differences.
function summed(differences) {
  const sums = new Float64Array(differences.length);
  let sum = 0;
  for (let i = 0; i < sums.length; ++i) sums[i] = sum += differences[i];
  return sums;
}

function packetsOf(data) {
  const raw = data.packets;
  const count = raw.at ? raw.at.length : 0;
  const column = (name, Type) => Type.from(raw[name] ?? []);
  const packets = {
    count, endpoints: raw.endpoints,
    at: summed(raw.at ?? []), event: summed(raw.event ?? []),
    from: column('from', Uint32Array), to: column('to', Uint32Array),
    source: column('source', Uint32Array), destination: column('destination', Uint32Array),
    flow: column('flow', Uint32Array), bits: column('bits', Uint32Array),
    wire: column('wire', Uint32Array), payload: column('payload', Uint32Array),
    sequence: column('sequence', Float64Array), acknowledged: column('acknowledged', Float64Array),
    window: column('window', Float64Array),
    message: (raw.message ?? []).map(number => raw.messages[number]),  // its text, or ''
    ended: new Float64Array(count), endedEvent: new Float64Array(count),
    kind: new Uint8Array(count), fate: new Uint8Array(count),
    latest: new Float64Array(count),  // latest end of all packets up to this one
  };
  let latest = 0;
  for (let i = 0; i < count; ++i) {
    packets.fate[i] = (packets.bits[i] >> 9) & 3;
    packets.kind[i] = kindOfPacket(packets.bits[i], packets.payload[i]);
    packets.ended[i] = packets.fate[i] === Fate.underWay ? data.end : packets.at[i] + raw.took[i];
    packets.endedEvent[i] = packets.event[i] + raw.later[i];
    packets.latest[i] = latest = Math.max(latest, packets.ended[i]);
  }
  return packets;
}

function linesOf(data) {
  const raw = data.lines;
  const count = raw.at.length;
  const lines = {
    count, at: Float64Array.from(raw.at), event: Float64Array.from(raw.event),
    kind: Uint8Array.from(raw.kind), level: Uint8Array.from(raw.level),
    process: Int32Array.from(raw.process), flow: Int32Array.from(raw.flow),
    text: raw.text.map(number => raw.texts[number]), mark: Uint8Array.from(raw.mark),
    hasMessage: Uint8Array.from(raw.has_message),
    host: new Int32Array(count), refused: new Uint8Array(count),
  };
  for (let i = 0; i < count; ++i) {
    lines.host[i] = lines.process[i] < 0 ? -1 : data.processes[lines.process[i]].host;
    lines.refused[i] = lines.mark[i] === Mark.refused ? 1 : 0;
  }
  return lines;
}

// The times during which each process ran: [{process, from, until, killed, ended}].
function livesOf(data, lines) {
  const up = new Map();
  const lives = [];
  lines.mark.forEach((mark, i) => {
    const process = lines.process[i];
    if (mark === Mark.started) {
      up.set(process, lines.at[i]);
    } else if ((mark === Mark.ended || mark === Mark.killed) && up.has(process)) {
      lives.push({ process, from: up.get(process), until: lines.at[i], killed: mark === Mark.killed, ended: true });
      up.delete(process);
    }
  });
  for (const [process, from] of up) lives.push({ process, from, until: data.end, killed: false, ended: false });
  return lives;
}

// The first index in a sorted column whose value is at least `value`.
const lowerBound = d3.bisectLeft;

const data = readData();
const packets = packetsOf(data);
const lines = linesOf(data);
const lives = livesOf(data, lines);
const hosts = data.hosts;
// A timeout can expire after the last event.
const runEnd = Math.max(data.end, data.violation?.at ?? 0, 1);

function flagsText(i) {
  const bits = packets.bits[i];
  return ['syn', 'ack', 'fin', 'rst', 'probe'].filter(name => bits & bit[name]).join(' ').toUpperCase();
}

function fateText(i) {
  return ['in flight when the run ended', 'arrived', 'lost'][packets.fate[i]];
}

function packetText(i) {
  const bits = packets.bits[i];
  const words = [hosts[packets.from[i]].name, '→', hosts[packets.to[i]].name, packetKinds[packets.kind[i]]];
  if (packets.payload[i] > 0) words.push(packets.message[i] || packets.payload[i] + ' bytes');
  if (bits & bit.again) words.push('retransmission');
  if (bits & bit.duplicate) words.push('duplicate');
  if (bits & bit.refuses) words.push('refused');
  if (packets.fate[i] !== Fate.arrived) words.push(packets.fate[i] === Fate.lost ? 'lost' : 'in flight');
  return words.join(' ');
}

function processName(line) {
  return lines.process[line] < 0 ? '' : data.processes[lines.process[line]].name;
}

const storageKind = data.line_kinds.indexOf('storage');
const isOfDisk = i => lines.kind[i] === storageKind || lines.mark[i] === Mark.undone;
const hostsWithDisk = new Set(lines.host.filter((host, i) => isOfDisk(i)));

const counts = {
  arrows: packets.count,
  lost: packets.fate.filter(fate => fate === Fate.lost).length,
  arrived: packets.fate.filter(fate => fate === Fate.arrived).length,
  refused: lines.refused.filter(Boolean).length,
  retransmissions: packets.bits.filter(bits => bits & bit.again).length,
  duplicates: packets.bits.filter(bits => bits & bit.duplicate).length,
  lines: lines.count,
  faults: data.faults.length,
  disk: {
    hosts: hostsWithDisk.size,
    synced: lines.mark.filter(mark => mark === Mark.synced).length,
    undone: lines.mark.filter(mark => mark === Mark.undone).length,
  },
  trace: data.trace,
};
