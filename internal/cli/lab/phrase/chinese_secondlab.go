package phrase

// secondLab has the formats that only the second lab uses. Its terms are those of docs/lab2.zh-CN.md.
var secondLab = [][2]string{
	{
		"All servers start, and respond to pool and blocks.",
		"所有服务器都能启动，并响应 pool 和 blocks。",
	},
	{
		"Accept --port, --id, --data and --peers. Listen on 127.0.0.1, also while no peer is reachable.",
		"请接受 --port、--id、--data 和 --peers 参数。即使连不上任何对等服务器，也要在 127.0.0.1 上监听。",
	},
	{
		"A record sent to one server appears once in each pool.",
		"发给一台服务器的记录在每个记录池中恰好出现一次。",
	},
	{
		"Pass each new record on to the peers, and show it in the pool of every server.",
		"请把每条新记录传给对等服务器，并在每台服务器的记录池中显示它。",
	},
	{
		"Three records, each sent to another server, end in one block that all return.",
		"分别发给三台服务器的三条记录进入同一个区块，且所有服务器都返回该区块。",
	},
	{
		"Count the records of peers toward the three, and pass each new block on unchanged.",
		"来自对等服务器的记录也计入三条之内。请原样传递每个新区块。",
	},
	{
		"After simultaneous merges, the chains are equal, and have each record once.",
		"同时发出多个 merge 之后，各条链相同，且每条记录只出现一次。",
	},
	{
		"Two servers can build at the same moment. Adopt the longer chain, and give equally long ones a fixed order. " +
			"Or let only one server build.",
		"两台服务器可能同时出块。请采用较长的链，并为等长的链规定固定的顺序；或者只让一台服务器出块。",
	},
	{
		"An account pays all it has at two servers at once, and only one payment stays.",
		"一个账户同时在两台服务器上支付全部余额，最终只保留一笔付款。",
	},
	{
		"After each new block, drop the records that their sender can no longer pay, on every server.",
		"每出现一个新区块，每台服务器都要丢弃付款方已无力支付的记录。",
	},
	{
		"After restarts, failed handshakes and delays, the servers agree, and have lost no record.",
		"经历重启、握手失败和延迟之后，各服务器保持一致，且没有丢失记录。",
	},
	{
		"Connect again after every failure, also after a timeout. A failed handshake can raise any exception, so catch all of them.",
		"每次失败后都要重连，超时也不例外。握手失败可能抛出任何异常，所以请捕获所有异常。",
	},
	{
		"Respond with 503 only until the server has reached its peers and fetched the chain. Connect again after every failure.",
		"只有在连上对等服务器并取回链之前才能返回 503。每次连接失败后都要重连。",
	},
	{
		"A restarted server has an empty pool. Do not replace the pools of its peers with that: " +
			"fetch their pools with the chain, or keep the records that it lacks.",
		"重启后的服务器记录池是空的。不要用它替换对等服务器的记录池：请在取回链时一并取回记录池，或者保留它所缺少的记录。",
	},
	{
		"Until a restarted server has fetched the chain, refuse a merge with 503, or let it wait. " +
			"If the server builds blocks before that, return their records to the pool.",
		"重启后的服务器在取回链之前，请用 503 拒绝 merge，或者让它等待。如果在此之前已经出块，请把这些区块中的记录放回记录池。",
	},
	{
		"A message can take five seconds. If you stop waiting for a peer, keep the record, and send it again.",
		"一条消息可能需要五秒才能到达。如果不再等待对等服务器，请保留记录并再次发送。",
	},
	{
		"Equal payments with different t are different records. Compare sender, receiver, amount and t, in the pool and in the chain.",
		"t 不同的相同付款是不同的记录。在记录池和链中都要比较 sender、receiver、amount 和 t。",
	},
	{
		"One of the two payments must stay, also if its block is abandoned. " +
			"Compare records by sender, receiver, amount and t, not by the amount alone.",
		"两笔付款必须保留一笔，即使它所在的区块被放弃。请按 sender、receiver、amount 和 t 比较记录，不要只比较金额。",
	},
	{
		"Exchange the chains whenever a connection opens, also with a leader, and never adopt a shorter one. " +
			"Connect again after every failure.",
		"每次建立连接时都要交换链，领导者也不例外，并且不要采用较短的链。每次连接失败后都要重连。",
	},
	{
		"Optional: after a cut, the servers have one chain, and have lost no record.",
		"附加题：断网恢复后，各服务器的链相同，且没有丢失记录。",
	},
	{
		"Exchange chains and pools whenever a connection opens again. Respond with 202 only if you keep the record.",
		"每次重新建立连接时都要交换链和记录池。只有保留了记录才能返回 202。",
	},
	{
		"Ignore a record that you already have, and do not pass it on again.",
		"请忽略已有的记录，也不要再次传递它。",
	},
	{
		"Ignore a record that the chain already contains, also if a peer sends it late, or its block is abandoned.",
		"请忽略链中已有的记录，即使它迟到，或来自被放弃的区块。",
	},
	{
		"Pass records and blocks on unchanged. Only the server that gets a record from a client sets its t.",
		"请原样传递记录和区块。只有从客户端收到记录的服务器才设置它的 t。",
	},
	{
		"Check each payment when you build a block, also one from a peer. Count the new block's earlier records, too.",
		"出块时请检查每笔付款，包括来自对等服务器的付款。新区块中排在前面的记录也要计入。",
	},
	{
		"After each new block, remove the records that the chain contains, and those that their sender cannot pay. " +
			"Build a block whenever three remain.",
		"每出现一个新区块，请移除链中已有的记录和付款方无力支付的记录。只要还剩三条，就再次出块。",
	},
	{
		"With the longest chain, return the records of an abandoned block to the pool. " +
			"With a leader, respond with 202 only if the leader has the record, or if you keep it and send it again.",
		"采用最长链时，请把被放弃的区块中的记录放回记录池。采用领导者时，只有领导者已收到记录，或者你保留记录并再次发送，才能返回 202。",
	},
	{"server %d has refused %s, but the chain has it", "服务器 %d 拒绝了 %s，链中却有它"},
	{
		"Respond with 503 only if you do not keep the records, and no peer has got them.",
		"只有在不保留这些记录、对等服务器也没有收到它们时，才能返回 503。",
	},
	{"server %d", "服务器 %d"},
	{"server %d: %v", "服务器 %d：%v"},
	{
		"server %d accepts no websocket after %v: %v",
		"服务器 %d 在 %v 后仍不接受 WebSocket 连接：%v",
	},
	{"server %d does not accept %s: %v", "服务器 %d 不接受 %s：%v"},
	{"server %d has %s more than once", "服务器 %d 上的 %s 出现了不止一次"},
	{
		"server %d has built a block with %s, although only two records were sent",
		"只发送了两条记录，服务器 %d 却已把 %s 打包进区块",
	},
	{"the pool of server %d lacks %s", "服务器 %d 的记录池缺少 %s"},
	{"the pool of server %d keeps %s", "服务器 %d 的记录池一直留有 %s"},
	{"%s on server %d: %v", "%s 在服务器 %d 上：%v"},
	{"%s in the chain: %v", "链中的 %s：%v"},
	{"server %d has no block with %s", "服务器 %d 没有同时包含 %s 的区块"},
	{
		"server %d lacks block %d, which server %d has",
		"服务器 %d 缺少区块 %d，而服务器 %d 有这个区块",
	},
	{
		"block %d is %s on server %d, but %s on server %d",
		"区块 %[1]d 在服务器 %[3]d 上是 %[2]s，在服务器 %[5]d 上却是 %[4]s",
	},
	{
		"%q of %s is %v on server %d, but %v on server %d",
		"%[2]s 的 %[1]q 在服务器 %[4]d 上是 %[3]v，在服务器 %[6]d 上却是 %[5]v",
	},
	{"the chain has %s more than once", "链中的 %s 出现了不止一次"},
	{"the chain has %s %d times, but it was sent only %d times", "链中的 %s 出现了 %d 次，但只发送了 %d 次"},
	{"the pool of server %d keeps %s, although its chain has it", "服务器 %d 的记录池一直留有 %s，而它的链中已有这条记录"},
	{
		"the servers have accepted %s %d times, but the chain has only %d of these records",
		"服务器接受了 %s 共 %d 次，链中却只有其中的 %d 条记录",
	},
	{"the chain has both %s and %s", "链中同时有 %s 和 %s"},
	{"the chain has more than %d pages", "链超过了 %d 页"},
	{
		"server %d has accepted %s, but no chain and no pool has it",
		"服务器 %d 接受了 %s，但任何链和记录池中都没有它",
	},
	{
		"server %d has %d of the %d blocks from before the restart",
		"重启前有 %[3]d 个区块，服务器 %[1]d 只有 %[2]d 个",
	},
	{"server %d has other blocks than before the restart", "服务器 %d 的区块与重启前不同"},
	{
		"the pools or the chains keep changing, although no record is sent",
		"没有发送任何记录，记录池或链却一直在变化",
	},
	{"#7 stands for the record with the amount 7", "#7 表示金额为 7 的记录"},
	{"sent %s to server %d", "把 %s 发给了服务器 %d"},
	{"sent %s to server %d, without success: %v", "把 %s 发给了服务器 %d，但没有成功：%v"},
	{"added %s, to empty the pools and to break ties", "补充了 %s，以清空记录池并打破平局"},
	{"at the same time:", "同时："},
	{"while the messages between the servers were delayed:", "在服务器之间的消息被延迟期间："},
	{"%s and %s each pay all tokens that %s has minted", "%s 和 %s 各自支付 %s 铸造的全部代币"},
	{"restarted server %d without its data", "清空数据并重启了服务器 %d"},
	{"cut all links between the servers", "切断了服务器之间的所有连接"},
	{
		"closed all connections between the servers, and let the next handshake of each fail",
		"关闭了服务器之间的所有连接，并让每条连接的下一次握手失败",
	},
	{"while the messages between the servers took almost five seconds:", "在服务器之间的消息需要将近五秒才能到达期间："},
	{
		"server %d has sent a client a message that is no response, although the assignment forbids that: %s",
		"服务器 %d 向客户端发送了一条不是响应的消息，而实验要求禁止这样做：%s",
	},
	{"restored the links", "恢复了连接"},
	{
		"a record has got from server %d to server %d although all links were cut: " +
			"share no storage, and connect only to the addresses in --peers",
		"所有连接都已切断，却有记录从服务器 %d 到达了服务器 %d：请不要共用存储，并且只连接 --peers 中的地址",
	},
	{
		"all servers have restarted without their data, but server %d still has its records: " +
			"store files only in the directory of --data",
		"所有服务器都已清空数据并重启，服务器 %d 却仍有之前的记录：请只在 --data 目录中存放文件",
	},
	{
		"the servers disagree before the check, so restart them without their data: %v",
		"检查开始前各服务器就不一致，请清空数据并重启它们：%v",
	},
	{
		"with URLs, the check cannot force races, and leaves out return and partition: " +
			"for a mark, let it start the servers with --servers 3",
		"使用 URL 时，检查无法制造竞争，也不包括 return 和 partition：要评分，请用 --servers 3 让检查启动服务器",
	},
	{
		"wrote the second assignment to %s: extend your server of the first lab",
		"已把第二个实验的要求写入 %s：请扩展你在第一个实验中编写的服务器",
	},
}
