// Wine 8 lacks the socket options of TCP keep-alive, so each HTTP request would fail with
// "connect UNKNOWN". Without those probes, the tests that use HTTP can run there.
// @ts-expect-error Only this untyped function reaches the call that all sockets share.
process.binding('tcp_wrap').TCP.prototype.setKeepAlive = () => 0;
