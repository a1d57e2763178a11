using System.Net;
using System.Net.Sockets;
using Strongroom.Client;
using Strongroom.Client.Connections;

namespace Strongroom.HsmHost.Protocol;

public sealed class HsmLocationTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("2", false, 2)]
    [InlineData("2 1 3", false, 1)]
    [InlineData("2 1 3", true, 3)]
    [InlineData("2 1", true, 2)]
    [InlineData("1", true, 1)]
    [InlineData("", true, 1)]
    [InlineData(null, true, 1)]
    public async Task Address_changes_only_when_it_has_failed_or_the_name_has_lost_it(string? answer, bool isDown, int expected)
    {
        var location = Locate(_ =>
            answer is null
                ? throw new SocketException((int)SocketError.HostNotFound)
                : Array.ConvertAll(answer.Split(' ', StringSplitOptions.RemoveEmptyEntries), Address)
        );

        await location.ResolveAsync(isDown, Cancel);
        await location.HasNewAddressAsync(Cancel);

        Assert.Equal((Address($"{expected}"), 2223), (location.Last.Address, location.Last.Port));
    }

    [Fact]
    public async Task Late_answer_of_the_name_server_is_used_by_the_next_connection()
    {
        var answer = new TaskCompletionSource<IPAddress[]>();
        var location = Locate(_ => WaitFor(answer.Task));

        var meanwhile = await location.ResolveAsync(isDown: true, new CancellationToken(canceled: true));
        answer.SetResult([Address("2")]);

        Assert.Equal(Address("1"), meanwhile.Address);
        Assert.True(await location.HasNewAddressAsync(Cancel));
        Assert.Equal(Address("2"), (await location.ResolveAsync(isDown: false, Cancel)).Address);
        Assert.False(await location.HasNewAddressAsync(Cancel));
    }

    private static IPAddress[] WaitFor(Task<IPAddress[]> answer) => answer.Result;

    private static IPAddress Address(string last) => IPAddress.Parse($"192.0.2.{last}");

    private static HsmLocation Locate(Func<string, IPAddress[]> lookUp) => new(new NamedEndPoint("hsm.example", Address("1"), 2223) { LookUp = lookUp });
}
