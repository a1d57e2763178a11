using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws.Records;
using Strongroom.Aws.Serving;

namespace Strongroom.Aws.Tests.Serving;

/// <summary>Each test has its own server, because the list applies to all connections.</summary>
public sealed class ListedProxiesTests : IAsyncLifetime
{
    private const string Header = "PROXY TCP4 192.0.2.7 10.0.0.1 12345 443\r\n";

    private readonly ServedApi _api = new();

    public ValueTask InitializeAsync() => _api.InitializeAsync();

    public ValueTask DisposeAsync() => _api.DisposeAsync();

    [Theory]
    [InlineData("10.0.0.1", "10.0.0.1/32")]
    [InlineData("10.0.1.0/24", "10.0.1.0/24")]
    [InlineData("2001:db8::1", "2001:db8::1/128")]
    [InlineData("10.1", null)]
    [InlineData("10.0.0.0/33", null)]
    [InlineData("balancer.example", null)]
    [InlineData("", null)]
    public void Parse_accepts_only_addresses_and_networks(string text, string? network) => Assert.Equal(network, ListedProxies.Parse(text)?.ToString());

    [Theory]
    [InlineData("10.0.1.0/24,10.0.2.1", "10.0.2.1:9", Header, "192.0.2.7:12345")]
    [InlineData("10.0.1.0/24", "[::ffff:10.0.1.5]:9", Header, "192.0.2.7:12345")]
    [InlineData("10.0.1.0/24", "10.0.1.5:9", "PROXY UNKNOWN\r\n", "10.0.1.5:9")]
    [InlineData("10.0.1.0/24", "10.0.1.5:9", "POST / HTTP/1.1\r\n", null)]
    [InlineData("10.0.1.0/24", "10.0.1.5:9", "PROXY TCP4", null)]
    [InlineData("10.0.1.0/24", "10.0.2.5:9", Header, "10.0.2.5:9")]
    [InlineData(null, "10.0.1.5:9", Header, "10.0.1.5:9")]
    public async Task Only_a_listed_peer_can_name_a_client_and_it_must_send_a_header(string? listed, string peer, string sent, string? client)
    {
        List(listed);
        using var connection = new MemoryStream(ProxyHeaderTests.Bytes(sent));
        var found = await new ListedProxies(_api.Identities.Records, NullLogger.Instance).FindClientAsync(IPEndPoint.Parse(peer), connection);
        Assert.Equal(client, found?.ToString());
    }

    [Theory]
    [InlineData(Header, 200)]
    [InlineData("21 11 000c c0000207 0a000001 3039 01bb", 200)]
    [InlineData("PROXY TCP4 198.51.100.7 10.0.0.1 12345 443\r\n", 400)]
    [InlineData("PROXY UNKNOWN\r\n", 400)]
    public async Task Policies_see_the_address_that_a_listed_balancer_names(string header, int status)
    {
        List("127.0.0.1");
        var key = _api.AddUser(
            "office",
            """{"Statement":{"Effect":"Allow","Action":"*","Resource":"*","Condition":{"IpAddress":{"aws:SourceIp":"192.0.2.0/24"}}}}"""
        );
        using var balancer = new HttpClient(Sending(header));
        Assert.Equal(status, (await new TestRequest { Key = key, Client = balancer }.SendAsync(_api.Url)).Status);
    }

    [Fact]
    public async Task Header_from_an_unlisted_address_is_a_bad_request_that_reaches_no_api()
    {
        List("10.0.0.1");
        using var client = new HttpClient(Sending(Header));
        using var response = await client.GetAsync(_api.Url, TestContext.Current.CancellationToken);
        Assert.Equal((HttpStatusCode.BadRequest, false), (response.StatusCode, response.Headers.Contains("x-amzn-RequestId")));
    }

    private static SocketsHttpHandler Sending(string header) =>
        new()
        {
            UseProxy = false,
            ConnectCallback = async (target, cancel) =>
            {
                var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(IPAddress.Loopback, target.DnsEndPoint.Port, cancel);
                await socket.SendAsync(ProxyHeaderTests.Bytes(header), cancel);
                return new NetworkStream(socket, ownsSocket: true);
            },
        };

    private void List(string? listed) => _api.Identities.Records.Change(all => Setting.Write(all, Setting.Proxies, listed));
}
