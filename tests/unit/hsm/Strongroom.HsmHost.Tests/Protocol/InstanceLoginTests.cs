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
    public void Renewal_replaces_only_the_ticket_that_it_was_for()
    {
        _login.Change(_old, null);
        _login.Renew(_old, _newer);
        Assert.Equal((_newer, 1), (_login.Ticket, _login.Number));

        _login.Change(null, null);
        _login.Renew(_newer, _old);
        Assert.Null(_login.Ticket);
    }

    [Fact]
    public void HSM_needs_no_clearing_when_it_has_had_no_ticket_or_has_executed_the_login()
    {
        var home = _login.VisitOf("home");
        var other = _login.VisitOf("other");
        _login.Present(other);
        _login.Change(_old, home);
        _login.Present(home);

        _login.Change(_newer, home);

        Assert.Same(_newer, _login.Present(home)?.Ticket);
        Assert.Same(_newer, _login.Present(other)?.Ticket);
    }

    [Fact]
    public void Former_home_gets_no_calls_when_its_answer_to_the_ticket_arrives_late()
    {
        var former = _login.VisitOf("former");
        _login.Change(_old, former);
        _login.MarkOutdated(former);
        _login.Confirm(former, _login.Number);
        Assert.False(former.IsCurrent);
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
        _login.MarkCleared(other);
        Assert.Same(_newer, _login.Present(other)?.Ticket);
    }
}
