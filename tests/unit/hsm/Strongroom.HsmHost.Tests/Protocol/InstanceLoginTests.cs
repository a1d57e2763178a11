using Strongroom.Client.Connections;

namespace Strongroom.HsmHost.Protocol;

public sealed class InstanceLoginTests
{
    private readonly InstanceLogin _login = new();
    private readonly LoginTicket _old = new([1], TimeSpan.FromHours(1), new());
    private readonly LoginTicket _newer = new([2], TimeSpan.FromHours(1), new());

    [Fact]
    public void Refused_ticket_is_dropped_unless_the_program_has_logged_in_again()
    {
        var home = _login.VisitOf("home");
        _login.Change(_newer, home);
        _login.End(_old, home);
        Assert.Same(_newer, _login.Ticket);
        _login.End(_newer, home);
        Assert.Null(_login.Ticket);
    }

    [Fact]
    public void HSM_that_got_the_ticket_during_another_login_must_be_cleared_before_it_gets_calls()
    {
        var (home, other) = (_login.VisitOf("home"), _login.VisitOf("other"));
        _login.Change(_old, home);
        var presented = _login.Present(other)!.Value;
        _login.Change(_newer, home);
        _login.Confirm(other, presented.Number);
        Assert.Equal((true, false), (home.IsCurrent, other.IsCurrent));
        Assert.Null(_login.Present(other));
        _login.Cleared(other);
        Assert.Same(_newer, _login.Present(other)?.Ticket);
    }
}
