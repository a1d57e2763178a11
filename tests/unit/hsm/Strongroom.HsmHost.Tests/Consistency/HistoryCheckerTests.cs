namespace Strongroom.HsmHost.Consistency;

/// <summary>Valid histories, and the same histories with one answer that no HSM may give. Times are milliseconds.</summary>
public sealed class HistoryCheckerTests
{
    private static readonly TimeSpan RevocationWithin = TimeSpan.FromSeconds(1);

    // Key 7 is made, changed by two clients at once, read by others and deleted; key 8 is made meanwhile.
    private static readonly Call[] InOrder =
    [
        By(1, Deed.Create, 10, began: 0, ended: 5),
        By(2, Deed.Find, 0, began: 1, ended: 9),
        By(2, Deed.Change, 20, began: 100, ended: 140),
        By(3, Deed.Change, 30, began: 110, ended: 130),
        By(4, Deed.Read, 10, began: 135, ended: 138),
        By(4, Deed.Read, 20, began: 150, ended: 155),
        By(4, Deed.Read, 30, began: 160, ended: 165),
        By(1, Deed.Create, 40, began: 200, ended: 210, key: 8),
        By(1, Deed.Read, 30, began: 400, ended: 405),
        By(2, Deed.Delete, 0, began: 500, ended: 510),
        By(4, Deed.Sign, 0, began: 1400, ended: 1401),
        By(4, Deed.Read, 0, began: 2000, ended: 2001, Ending.NoKey),
        By(3, Deed.Change, 50, began: 2000, ended: 2001, Ending.NoKey),
        By(3, Deed.Find, 0, began: 3000, ended: 3001, Ending.NoKey),
    ];

    [Fact]
    public void Overlapping_changes_and_reads_within_the_age_limit_are_accepted() => Accepted();

    [Fact]
    public void Read_older_than_the_revocation_limit_is_detected() => Refused(By(5, Deed.Read, 10, began: 1141, ended: 1142));

    [Fact]
    public void Read_older_than_a_write_of_the_same_client_is_detected() => Refused(By(3, Deed.Read, 10, began: 141, ended: 142));

    [Fact]
    public void Read_older_than_an_earlier_read_of_the_same_client_is_detected() => Refused(By(4, Deed.Read, 20, began: 170, ended: 171));

    /// <summary>Client 1 made key 8 after both changes of key 7 had been acknowledged, so every HSM that it asks from then on must know them.</summary>
    [Fact]
    public void Read_older_than_a_read_of_another_key_by_the_same_client_is_detected() => Refused(By(1, Deed.Read, 10, began: 211, ended: 212));

    [Fact]
    public void Use_at_a_server_that_is_behind_within_the_limit_is_accepted() =>
        Accepted(By(5, Deed.Use, 0, began: 1200, ended: 1201, Ending.NoKey, key: 8), By(6, Deed.Use, 0, began: 1500, ended: 1501));

    [Fact]
    public void Server_that_lacks_a_key_after_the_limit_is_detected() => Refused(By(5, Deed.Use, 0, began: 1211, ended: 1212, Ending.NoKey, key: 8));

    [Fact]
    public void Use_of_a_withdrawn_key_after_the_limit_is_detected() => Refused(By(5, Deed.Use, 0, began: 1511, ended: 1512));

    [Fact]
    public void Lost_change_is_detected() => Refused(By(5, Deed.Change, 60, began: 170, ended: 180));

    [Fact]
    public void Lost_deletion_is_detected() => Refused(By(5, Deed.Delete, 0, began: 170, ended: 180));

    [Fact]
    public void Late_signature_of_a_deleted_key_is_detected() => Refused(By(5, Deed.Sign, 0, began: 1511, ended: 1512));

    [Fact]
    public void Failed_lookup_of_an_existing_key_is_detected() => Refused(By(5, Deed.Read, 0, began: 6, ended: 7, Ending.NoKey));

    [Fact]
    public void Change_of_a_deleted_key_is_detected() => Refused(By(5, Deed.Change, 60, began: 511, ended: 512));

    [Fact]
    public void Value_that_nobody_wrote_is_detected() => Refused(By(5, Deed.Read, 60, began: 300, ended: 301));

    [Fact]
    public void Unanswered_change_may_take_effect_at_any_time_or_never()
    {
        var unanswered = By(5, Deed.Change, 60, began: 170, ended: 180, Ending.Unknown);
        Accepted(unanswered);
        Accepted(unanswered, By(6, Deed.Read, 60, began: 450, ended: 451));
        Refused(unanswered, By(6, Deed.Read, 60, began: 160, ended: 161));
        Refused(unanswered, By(6, Deed.Read, 60, began: 300, ended: 301), By(6, Deed.Read, 30, began: 302, ended: 303));
    }

    private static Call By(int client, Deed deed, int value, double began, double ended, Ending ending = Ending.Done, int key = 7) =>
        new(client, "hsm", key, deed, value, ending, TimeSpan.FromMilliseconds(began), TimeSpan.FromMilliseconds(ended));

    private static void Accepted(params Call[] added) => Assert.Null(HistoryChecker.Judge([.. InOrder, .. added], RevocationWithin));

    private static void Refused(params Call[] added) => Assert.NotNull(HistoryChecker.Judge([.. InOrder, .. added], RevocationWithin));
}
