using Strongroom.Client;
using Strongroom.Client.Connections;

namespace Strongroom.HsmHost.Protocol;

public sealed class ConnectorTests : IDisposable
{
    private readonly TestAuthority _customer = new("customer");

    public void Dispose() => _customer.Dispose();

    [Fact]
    public async Task Refused_ticket_is_dropped_unless_the_program_has_logged_in_again()
    {
        using var hsm = new FakeHsm(_customer);
        var (old, newer) = (new LoginTicket([1], TimeSpan.FromHours(1), new()), new LoginTicket([2], TimeSpan.FromHours(1), new()));
        using var connector = new Connector(
            new HsmClientOptions
            {
                ClusterId = TestHsm.Cluster,
                Hsms = [hsm.EndPoint],
                Trust = TestHsm.Trust(_customer, null),
            }
        )
        {
            Ticket = old,
        };
        hsm.Attaching = () => connector.Ticket = newer;
        await ConnectAsync();
        Assert.Same(newer, connector.Ticket);
        hsm.Attaching = null;
        await ConnectAsync();
        Assert.Null(connector.Ticket);

        async Task ConnectAsync()
        {
            var (connection, _) = await connector.OpenAsync(new KnownHsm(hsm.EndPoint), TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
            await connection.DisposeAsync();
        }
    }
}
