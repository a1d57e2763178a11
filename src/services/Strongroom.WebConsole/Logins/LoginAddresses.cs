using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.WebConsole.Logins;

/// <summary>Addresses that log a user in once. Each is one of the deployment's records, so it works at any machine, and only at one.</summary>
public sealed class LoginAddresses(Layout layout, TimeProvider time)
{
    public const int ValidMinutes = 10;

    private static readonly RecordKind<Address> Addresses = new("console-addresses", ConsoleJson.Default.Address, address => address.Hash);

    private readonly DeploymentRecords _records = new EndpointFiles(layout).Records;

    internal sealed record Address(string Hash, string UserId, DateTimeOffset Created);

    public Uri Create(ConsoleSettings settings, string userId)
    {
        var code = Secrets.New();
        var now = time.GetUtcNow();
        bool IsOld(Address address) => (now - address.Created).Duration().TotalDays > 1;
        _records.Change(all => all.Without(Addresses, IsOld).With(Addresses, new(Secrets.Hash(code), userId, now)));
        return new Uri(settings.PublicAddress, $"login/once?code={code}");
    }

    public void Revoke(string userId) => _records.Change(all => all.Without(Addresses, address => address.UserId == userId));

    /// <summary>Returns the id of the user, or null if the code is unknown, used or expired.</summary>
    internal string? Find(string code) => Find(_records.ReadNewest(), code)?.UserId;

    /// <summary>Like <see cref="Find(string)"/>, but uses the code up.</summary>
    internal string? Redeem(string code)
    {
        Address? found = null;
        _records.Change(all =>
        {
            found = Find(all, code);
            return found is null ? all : all.Without(Addresses, address => address == found);
        });
        return found?.UserId;
    }

    private Address? Find(RecordSet all, string code)
    {
        var address = all.Find(Addresses, Secrets.Hash(code));
        var isValid = address is not null && (time.GetUtcNow() - address.Created).Duration().TotalMinutes < ValidMinutes;
        return isValid ? address : null;
    }
}
