using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Text;

namespace Strongroom.Aws.Serving;

/// <summary>The header with which a load balancer names a connection's client: versions 1 and 2 of HAProxy's "The PROXY protocol".</summary>
public static class ProxyHeader
{
    private const int MaxLineLength = 107;
    private const int MaxContentLength = 4096;

    private static ReadOnlySpan<byte> Signature => "\r\n\r\n\0\r\nQUIT\n"u8;

    /// <summary>Reads the header, and not a byte more.</summary>
    /// <returns>Null if the connection is the balancer's own, such as a health check.</returns>
    /// <exception cref="IOException">The connection does not begin with a valid header.</exception>
    public static async Task<IPEndPoint?> ReadAsync(Stream connection, CancellationToken cancel)
    {
        // The shortest header has 15 bytes: "PROXY UNKNOWN\r\n".
        var bytes = new byte[MaxLineLength];
        await connection.ReadExactlyAsync(bytes.AsMemory(0, 15), cancel);
        if (bytes.AsSpan().StartsWith(Signature))
        {
            // Version 2 is binary. Its fixed part has 16 bytes. Bytes 14 and 15 are the length of the rest.
            await connection.ReadExactlyAsync(bytes.AsMemory(15, 1), cancel);
            var length = BinaryPrimitives.ReadUInt16BigEndian(bytes.AsSpan(14));
            var content = length <= MaxContentLength ? new byte[length] : throw Invalid();
            await connection.ReadExactlyAsync(content, cancel);

            // Byte 12 is the version (2) and the command: 0x20 LOCAL, 0x21 PROXY.
            // Byte 13 is the protocol: 0x00 unknown, 0x11 TCP/IPv4, 0x21 TCP/IPv6.
            // The content is the source address, the destination address, and then their ports.
            return (bytes[12], bytes[13], content.Length) switch
            {
                (0x20, _, _) or (0x21, 0x00, _) => null,
                (0x21, 0x11, >= 12) => new(new IPAddress(content.AsSpan(0, 4)), BinaryPrimitives.ReadUInt16BigEndian(content.AsSpan(8))),
                (0x21, 0x21, >= 36) => new(Unmap(new IPAddress(content.AsSpan(0, 16))), BinaryPrimitives.ReadUInt16BigEndian(content.AsSpan(32))),
                _ => throw Invalid(),
            };
        }

        return await ReadVersion1Async(connection, bytes, cancel);
    }

    // Version 1 is one line: PROXY TCP4 SOURCE DESTINATION SOURCE_PORT DESTINATION_PORT.
    // The caller has already read its first 15 bytes.
    private static async Task<IPEndPoint?> ReadVersion1Async(Stream connection, byte[] bytes, CancellationToken cancel)
    {
        if (!bytes.AsSpan().StartsWith("PROXY "u8))
        {
            throw Invalid();
        }

        var end = 15;
        while (!bytes.AsSpan(0, end).EndsWith("\r\n"u8))
        {
            if (end == MaxLineLength)
            {
                throw Invalid();
            }

            await connection.ReadExactlyAsync(bytes.AsMemory(end++, 1), cancel);
        }

        return Encoding.ASCII.GetString(bytes, 0, end - 2).Split(' ') switch
        {
            [_, "UNKNOWN", ..] => null,
            [_, "TCP4" or "TCP6", var source, _, var port, _]
                when IPAddress.TryParse(source, out var address) && ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out var number) =>
                new(Unmap(address), number),
            _ => throw Invalid(),
        };
    }

    // A balancer on IPv6 reports IPv4 clients as ::ffff:a.b.c.d, but policies name them as a.b.c.d.
    private static IPAddress Unmap(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    private static IOException Invalid() => new("the connection does not begin with a header of the PROXY protocol");
}
