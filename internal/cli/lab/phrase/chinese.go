package phrase

import "slices"

// chinese has the translation of each format.
var chinese = byEnglish(slices.Concat(firstLab, secondLab, report))

// firstLab has the terms of docs/lab.zh-CN.md.
var firstLab = [][2]string{
	{"the server no longer accepts connections", "服务器不再接受连接"},
	{
		"The server has probably crashed. Look for an exception in its output.",
		"服务器可能已经崩溃。请在它的输出中查找异常。",
	},
	{"no complete response arrived within %v", "%v 内没有收到完整的响应"},
	{
		"Respond to every request, and do not block the server. If it is only slow, increase --timeout.",
		"请响应每个请求，不要阻塞服务器。如果只是速度慢，请增大 --timeout。",
	},
	{"the connection ended: %s", "连接已断开：%s"},
	{
		"Keep the connection open for further requests. Look for an exception in the server's output.",
		"请保持连接，以便处理后续请求。请在服务器的输出中查找异常。",
	},
	{
		`A request need not have "args". Use a default if they are missing.`,
		`请求可以不带 "args"。缺少时请使用默认值。`,
	},
	{
		"the server does not complete the websocket handshake in time",
		"服务器没有及时完成 WebSocket 握手",
	},
	{
		"the server speaks HTTP, but accepts no websocket at this path",
		"服务器支持 HTTP，但不接受此路径上的 WebSocket 连接",
	},
	{"the status is %d, expected %d", "状态码是 %d，应为 %d"},
	{"%q is %s, expected %v", "%q 是%s，应为%v"},
	{"the response is larger than %d MiB or %d values", "响应超过了 %d MiB 或 %d 个值"},
	{
		"Restart the server with an empty ledger, and look for a loop that keeps adding records or blocks.",
		"请用空账本重启服务器，并检查是否有循环在不断添加记录或区块。",
	},
	{"missing or null", "空值或不存在"},
	{"a list", "列表"},
	{"an object", "对象"},
	{"the string %s", "字符串 %s"},
	{`"t" is missing or null`, `"t" 不存在或为 null`},
	{`"prev_hash" is missing`, `缺少 "prev_hash"`},
	{
		"Send one JSON object for each request. In Python, use json.dumps, not str.",
		"请为每个请求发送一个 JSON 对象。在 Python 中请用 json.dumps，而不是 str。",
	},
	{"the response is not JSON: %s", "响应不是 JSON：%s"},
	{"the response is %s, expected an object", "响应是%s，应为对象"},
	{"a number", "数字"},
	{`%q is not inside "response"`, `%q 不在 "response" 之内`},
	{"a list is not in an object under the name %q", "列表没有以 %q 为名放在对象中"},
	{"found %s, expected an object with %q", "得到的是%s，应为含有 %q 的对象"},
	{"a record in %q is %s, expected an object", "%q 中的一条记录是%s，应为对象"},
	{"with start %d, %s", "start 为 %d 时，%s"},
	{"the list has %d blocks, expected %d", "列表中有 %d 个区块，应为 %d 个"},
	{"the list does not continue the chain after the skipped blocks", "返回的列表不等于跳过这些区块后剩下的区块"},
	{
		"in %d of the %d records of a block, prev_hash is empty or repeats that of another record",
		"一个区块中有 %d 条记录（共 %d 条）的 prev_hash 为空或与其他记录相同",
	},
	{
		"all records of a block have the same prev_hash: read the hashing code",
		"同一区块中所有记录的 prev_hash 都相同：请阅读计算哈希的代码",
	},
	{`"t" is %s for records that arrived seconds apart`, `相隔数秒到达的记录，"t" 都是 %s`},
	{
		"the check took more than %v: speed up the server, or increase --timeout",
		"检查用时超过了 %v：请提高服务器的速度，或增大 --timeout",
	},
	{"the check has ignored an unsolicited message: %s", "检查忽略了一条未经请求的消息：%s"},
	{"wrote the assignment to %s, and a server to start from to %s: rename it to server.py",
		"已将实验要求写入 %s，将服务器的代码框架写入 %s：请把它改名为 server.py"},
	{"a merge of several records got more than one response", "一个包含多条记录的 merge 请求收到了多个响应"},
	{"Respond once, after the loop over the records.", "请在遍历记录的循环结束之后，只响应一次。"},
	{"a record that arrived during a build is neither in the pool nor in a block", "打包期间到达的一条记录既不在池中，也不在区块中"},
	{
		"Empty the pool when the builder takes the records, not after it has built the block.",
		"请在构建器取出记录时就清空记录池，而不是等区块生成之后。",
	},
	{"the check was interrupted", "检查被中断"},
	{"the builder took a pool of fewer than three records", "池中不足三条记录，构建器就打包了"},
	{"the chain has grown, although no block was due", "还不该生成区块，链却变长了"},
	{"the builder leaves records in the pool", "构建器把记录留在了池中"},
	{
		"the chain grows too fast: stop other clients, and restart the server",
		"链增长得太快：请停止其他客户端，并重启服务器",
	},
	{
		"a record has disappeared from the pool, although no block was due",
		"还不该生成区块，一条记录却从池中消失了",
	},
	{
		"Do not replace the pool in merge: append the new records to it.",
		"不要在 merge 中替换记录池，而应把新记录追加到池中。",
	},
	{"of two equal records, only one is in the pool", "两条相同的记录只有一条在池中"},
	{
		"merge has accepted a record, but it is neither in the pool nor in a block",
		"merge 接受了一条记录，但它既不在池中，也不在区块中",
	},
	{
		"a block is due, but the builder has not packed the records (waited %v)",
		"应当生成区块了，但构建器没有打包这些记录（已等待 %v）",
	},
	{
		"other records stay in the pool: stop other clients, and restart the server",
		"其他记录一直留在池中：请停止其他客户端，并重启服务器",
	},
	{
		"another client has sent records: stop it, and repeat the check",
		"另一个客户端发送了记录：请停止它，再检查一次",
	},
	{"needs %q", "需要先满足 %q"},
	{"the server's timing has hidden it: repeat the check", "服务器的时序使这一项无法观察：请再检查一次"},
	{
		`Status 500 often means an exception: read "error" and the server's output. %s`,
		`状态码 500 通常表示发生了异常：请阅读 "error" 和服务器的输出。%s`,
	},
	{"a record was added to a block that existed already", "一条记录被加进了已有的区块"},
	{"a record of an earlier block is no longer in the chain", "之前区块中的一条记录从链上消失了"},
	{"a record is in the chain %d times", "一条记录在链上出现了 %d 次"},
	{"a block has moved from position %d to %d", "一个区块从位置 %d 移到了位置 %d"},
	{"a record of an earlier block has changed", "之前区块中的一条记录发生了变化"},
	{`"t" was %s in the pool, and is %s in the block`, `"t" 在池中是 %s，在区块中却是 %s`},
	{"a record is in the pool twice", "一条记录在池中出现了两次"},
	{`"t" of a record has changed while it waited`, `记录在等待期间，"t" 发生了变化`},
	{"Look for the cause in the server's output.", "请在服务器的输出中查找原因。"},
	{
		"no server is at the URL after %v: start it, and compare its port (%s)",
		"等待 %v 后，该 URL 上仍没有服务器：请启动它，并核对端口（%s）",
	},
	{
		"this server is a node of the posnet network %s: to check your own, stop the network with posnet down",
		"这个服务器是 posnet 网络 %s 的节点：要检查你自己的服务器，请先用 posnet down 停止该网络",
	},
	{"each record goes into a block at once", "每条记录都立即进入了区块"},
	{"a second connection does not see the record", "第二个连接看不到这条记录"},
	{"Use one pool and one chain for all connections.", "请让所有连接共用一个记录池和一条链。"},
	{
		"without start, the list has %d of %d blocks",
		"不带 start 时，列表中只有 %d 个区块（共 %d 个）",
	},
	{"the records of one pool are in different blocks", "同一个池中的记录进入了不同的区块"},
	{"a record is in a block, and still in the pool", "一条记录已在区块中，却仍在池中"},
	{"a payment that is in no block is still in the pool", "一笔没有进入区块的付款仍在池中"},
	{
		"a record from the account of zeros has left the pool, but is in no block",
		"来自全零账户的一条记录离开了记录池，却不在任何区块中",
	},
	{
		"the builder has dropped a valid record together with an overdraft",
		"构建器在丢弃透支记录时，把一条有效记录也丢弃了",
	},
	{"of two equal records, only one is in a block", "两条相同的记录只有一条在区块中"},
	{"its sender had received %d and sent %d", "付款方已收入 %d，已支出 %d"},
	{"a payment of %d is in no block, although %s", "一笔金额为 %d 的付款不在任何区块中，而%s"},
	{"a payment of %d is in a block, although %s", "一笔金额为 %d 的付款进入了区块，而%s"},
	{
		"the server responds too slowly for this span: use a longer one",
		"对于这个时间跨度，服务器响应太慢：请使用更长的跨度",
	},
	{"the builder took records that arrived within %v", "记录的到达时间相隔不超过 %v，构建器就打包了"},
	{
		"the oldest and the newest record are %v apart, but the builder has not packed them",
		"最早和最新的记录相隔 %v，但构建器没有打包",
	},
	{"an account with %d tokens could not pay %d even once", "有 %d 个代币的账户连一次 %d 都没能支付"},
	{"an account with %d tokens has paid %d twice", "有 %d 个代币的账户两次支付了 %d"},
	{"The server accepts a websocket.", "服务器接受 WebSocket 连接。"},
	{
		"Start the server, and compare its port and path with the URL.",
		"请启动服务器，并核对它的端口、路径与 URL 是否一致。",
	},
	{"pool returns a list of records.", "pool 返回记录列表。"},
	{
		`Respond like {"status":200,"error":"OK","response":{"pool":[]}}.`,
		`响应格式应为 {"status":200,"error":"OK","response":{"pool":[]}}。`,
	},
	{"blocks returns a list of blocks.", "blocks 返回区块列表。"},
	{
		`Respond like {"status":200,"error":"OK","response":{"blocks":[]}}. "args" is optional.`,
		`响应格式应为 {"status":200,"error":"OK","response":{"blocks":[]}}。"args" 是可选的。`,
	},
	{"merge accepts a record.", "merge 接受一条记录。"},
	{
		`Respond with {"status":202,"error":"Accepted"}. The account of zeros needs no balance.`,
		`请返回 {"status":202,"error":"Accepted"}。全零账户不需要余额。`,
	},
	{"A merged record waits in the pool.", "提交的记录在池中等待。"},
	{
		"Keep each record in the pool until a block is due, even if it equals another one.",
		"在应当生成区块之前，请把每条记录留在池中，即使它与另一条记录相同。",
	},
	{"A waiting record also shows t and prev_hash.", "等待中的记录还带有 t 和 prev_hash。"},
	{
		`Keep sender, receiver and amount. Add the time of arrival as "t", and "prev_hash": null.`,
		`请保留 sender、receiver 和 amount，并添加到达时间 "t" 和 "prev_hash": null。`,
	},
	{"merge without args gets status 500.", "不带 args 的 merge 得到状态码 500。"},
	{
		`If "args" or its "pool" is missing, respond with status 500, and explain that in "error".`,
		`缺少 "args" 或其中的 "pool" 时，请返回状态码 500，并在 "error" 中说明原因。`,
	},
	{"Three records start the builder.", "三条记录会触发构建器。"},
	{"Two records keep waiting.", "两条记录继续等待。"},
	{"Four records at once start the builder, too.", "一次提交四条记录也会触发构建器。"},
	{
		"Build a block if, and only if, the pool holds at least three records. For the homework, add --span.",
		"当且仅当池中至少有三条记录时生成区块。检查课后作业时请加上 --span。",
	},
	{"Records %v apart start the builder.", "相隔 %v 的记录会触发构建器。"},
	{
		"Records less than %v apart keep waiting.",
		"相隔不足 %v 的记录继续等待。",
	},
	{"A record in between does not restart the span.", "中间到达的记录不会使跨度重新计时。"},
	{
		"Build a block if t of the newest record minus t of the oldest is at least %v. The number of records and the current time do not matter.",
		"当最新记录的 t 减去最早记录的 t 不小于 %v 时生成区块。这与记录的条数和当前时间无关。",
	},
	{"The account of zeros can always pay.", "全零账户总是可以付款。"},
	{
		"Skip the balance check for zeros. Append the block to the chain, with its own copy of the list.",
		"不要检查全零账户的余额。请把区块追加到链上，并让区块持有列表的副本。",
	},
	{"The builder empties the pool.", "构建器清空记录池。"},
	{
		"Move all records out of the pool when you build a block. Do not remove from a list while you loop over it.",
		"生成区块时，请把所有记录移出记录池。不要在遍历列表的同时删除其中的元素。",
	},
	{"merge accepts several records at once.", "merge 一次接受多条记录。"},
	{
		`"pool" in "args" is a list: add each of its records.`,
		`"args" 中的 "pool" 是列表：请添加其中的每条记录。`,
	},
	{"One block takes the whole pool.", "一个区块取走池中的全部记录。"},
	{
		"Put each record of the pool into the same block, once.",
		"请把池中的每条记录放入同一个区块，且只放一次。",
	},
	{"The items of a block keep all five fields.", "区块中的记录保留全部五个字段。"},
	{
		"Each item needs sender, receiver, amount, t and prev_hash. Keep all earlier blocks unchanged.",
		"每条记录都需要 sender、receiver、amount、t 和 prev_hash。之前的所有区块都要保持不变。",
	},
	{"The builder fills in prev_hash.", "构建器填写 prev_hash。"},
	{
		"Set prev_hash to a hash of the previous record. Any hash function will do.",
		"请把 prev_hash 设为前一条记录的哈希值，算法不限。",
	},
	{"blocks skips as many blocks as start says.", "blocks 跳过 start 指定数量的区块。"},
	{
		"List the oldest block first, and count from 0. In Python, that is chain[start:].",
		"请把最早的区块排在最前面，并从 0 开始计数。在 Python 中就是 chain[start:]。",
	},
	{"A sender can pay up to its whole balance.", "付款方最多可以付出全部余额。"},
	{
		"Keep a record if its amount is less than or equal to its sender's balance over all blocks.",
		"如果金额小于或等于付款方在所有区块中的余额，就保留这条记录。",
	},
	{"A record that its sender cannot pay is dropped.", "付款方余额不足的记录被丢弃。"},
	{
		"Leave such a record out of the block and the pool, but pack the others. A new account has 0.",
		"这样的记录既不进入区块，也不留在池中，但其他记录照常打包。新账户的余额为 0。",
	},
	{"A payment changes both balances.", "付款改变双方的余额。"},
	{
		"A balance is all that an account has received, minus all that it has sent, over all blocks.",
		"余额等于账户在所有区块中的全部收入减去全部支出。",
	},
	{"Optional: one block cannot spend tokens twice.", "附加题：同一个区块不能重复花费代币。"},
	{
		"Also subtract the records that are already in the new block from the balance.",
		"计算余额时，还要减去已经放入新区块的记录。",
	},
	{"cannot run the command: %s", "无法运行命令：%s"},
	{
		"the command has ended (%s)",
		"服务器已退出（%s）",
	},
	{
		"the command has ended (%s) after the line: %s",
		"服务器已退出（%s），最后一行输出是：%s",
	},
	{
		"the system does not release the port %s: check again later",
		"系统一直没有释放端口 %s：请稍后再检查",
	},
	{
		"posnet has a defect (%v): please report it with this server",
		"posnet 存在缺陷（%v）：请连同这个服务器一起反馈给我们",
	},
	{
		"another program listens at %s: stop it; for a posnet network, run posnet down",
		"另一个程序正在监听 %s：请停止它；如果是 posnet 网络，请运行 posnet down",
	},
}

func byEnglish(pairs [][2]string) map[string]string {
	translations := map[string]string{}
	for _, pair := range pairs {
		translations[pair[0]] = pair[1]
	}
	return translations
}
