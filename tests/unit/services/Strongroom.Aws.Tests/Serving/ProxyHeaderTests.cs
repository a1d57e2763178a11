using System.Text;
using Strongroom.Aws.Serving;

namespace Strongroom.Aws.Tests.Serving;

/// <summary>Headers of version 1 are given as text. Those of version 2 are given in hexadecimal, without their signature.</summary>
public sealed class ProxyHeaderTests
{
    private const string Ipv4 = "c0000207 0a000001 3039 01bb",
        Target6 = "20010db8000000000000000000000001 3039 01bb";

    public static TheoryData<string, string?> Valid =>
        new()
        {
            { "PROXY TCP4 192.0.2.7 10.0.0.1 12345 443\r\n", "192.0.2.7:12345" },
            { "PROXY TCP6 2001:db8::7 2001:db8::1 12345 443\r\n", "[2001:db8::7]:12345" },
            { "PROXY TCP6 ::ffff:192.0.2.7 ::1 12345 443\r\n", "192.0.2.7:12345" },
            { "PROXY UNKNOWN\r\n", null },
            { $"PROXY UNKNOWN {new string('f', 91)}\r\n", null },
            { $"21 11 000c {Ipv4}", "192.0.2.7:12345" },
            { $"21 11 0010 {Ipv4} 04000100", "192.0.2.7:12345" },
            { $"21 21 0024 20010db8000000000000000000000007 {Target6}", "[2001:db8::7]:12345" },
            { $"21 21 0024 00000000000000000000ffffc0000207 {Target6}", "192.0.2.7:12345" },
            { "20 00 0000", null },
            { $"20 11 000c {Ipv4}", null },
            { "21 00 0000", null },
        };

    public static TheoryData<string> Invalid =>
        [
            "POST / HTTP/1.1\r\nHost: a\r\n\r\n",
            "PROXY TCP4 192.0.2.7 10.0.0.1 12345\r\n",
            "PROXY TCP4 192.0.2.7 10.0.0.1 65536 443\r\n",
            "PROXY TCP4 192.0.2.7 10.0.0.1 -1 443\r\n",
            "PROXY TCP4 a.example 10.0.0.1 12345 443\r\n",
            "PROXY UDP4 192.0.2.7 10.0.0.1 12345 443\r\n",
            "PROXY TCP4 192.0.2.7 10.0.0.1 12345 443\n",
            $"PROXY UNKNOWN {new string('f', 92)}\r\n",
            $"11 11 000c {Ipv4}",
            $"22 11 000c {Ipv4}",
            $"21 12 000c {Ipv4}",
            $"21 11 000b {Ipv4}",
            $"21 21 000c {Ipv4}",
            $"21 11 1001 {Ipv4}",
        ];

    [Theory]
    [MemberData(nameof(Valid))]
    public async Task Read_returns_the_client_and_reads_nothing_after_the_header(string header, string? client)
    {
        using var connection = new MemoryStream([.. Bytes(header), .. "POST /"u8]);
        Assert.Equal(client, (await ProxyHeader.ReadAsync(connection, TestContext.Current.CancellationToken))?.ToString());
        Assert.Equal(Bytes(header).Length, connection.Position);
    }

    [Fact]
    public async Task Read_refuses_every_truncated_header()
    {
        foreach (var header in Valid.Select(row => Bytes(row.Data.Item1)))
        {
            for (var length = 0; length < header.Length; length++)
            {
                using var connection = new MemoryStream(header, 0, length);
                await Assert.ThrowsAsync<EndOfStreamException>(() => ProxyHeader.ReadAsync(connection, TestContext.Current.CancellationToken));
            }
        }
    }

    [Theory]
    [MemberData(nameof(Invalid))]
    public async Task Read_refuses_invalid_and_oversized_headers_within_107_bytes(string header)
    {
        using var connection = new MemoryStream([.. Bytes(header), .. new byte[8192]]);
        await Assert.ThrowsAsync<IOException>(() => ProxyHeader.ReadAsync(connection, TestContext.Current.CancellationToken));
        Assert.InRange(connection.Position, 0, 107);
    }

    internal static byte[] Bytes(string header) =>
        header.StartsWith('P')
            ? Encoding.ASCII.GetBytes(header)
            : [.. "\r\n\r\n\0\r\nQUIT\n"u8, .. Convert.FromHexString(header.Replace(" ", "", StringComparison.Ordinal))];
}
