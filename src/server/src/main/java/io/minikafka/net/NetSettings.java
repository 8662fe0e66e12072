package io.minikafka.net;

/**
 * The address and limits of the data port.
 *
 * @param host the address or name to listen on; a wildcard means every IPv4 and IPv6 address
 * @param port 0 for any free port
 * @param eventLoops the number of event loops that serve connections
 * @param maxFrameBytes the maximum size of a request, without its length field; a longer one passes
 *     through a {@link FrameFilter} or closes its connection
 * @param maxConnections the connection limit; see {@link ConnectionLimit}
 * @param idleTimeoutMs how long a connection may be silent with no request in flight; 0 for no
 *     limit
 * @param frameTimeoutMs the time allowed from the first to the last byte of a frame
 * @param frameTimeoutIsTotal whether that also holds for a frame that can be spooled, which
 *     otherwise only has to keep arriving
 * @param sendTimeoutMs how long a client may read nothing of a pending response
 * @param connectionInFlightBytes the size of one connection's requests and responses at which
 *     reading pauses; a single larger frame is still served
 * @param totalInFlightBytes the memory for the requests and responses of all connections
 * @param sendfileMinBytes the minimum size of a file range for sendfile; shorter ranges are copied
 * @param sendBufferBytes the size of each socket's send buffer; 0 lets the kernel choose
 */
public record NetSettings(
    String host,
    int port,
    int eventLoops,
    int maxFrameBytes,
    int maxConnections,
    long idleTimeoutMs,
    long frameTimeoutMs,
    boolean frameTimeoutIsTotal,
    long sendTimeoutMs,
    long connectionInFlightBytes,
    long totalInFlightBytes,
    int sendfileMinBytes,
    int sendBufferBytes) {}
