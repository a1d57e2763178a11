using System.Net;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Joining;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Manage.Tests.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Machines.Joining;

public sealed class InvitationTests : IDisposable
{
    private readonly MachineFolder _machine = new();
    private readonly TestClock _clock = new();

    public InvitationTests() => _machine.AddMember();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private Invitation Inviter => new(_machine.Layout, _machine.List, _clock);

    public void Dispose() => _machine.Dispose();

    [Theory]
    [InlineData("FIPS", "passphrase", true, true)]
    [InlineData("FIPS", "passphrase", false, false)]
    [InlineData("NON_FIPS", "shares", false, false)]
    public async Task Offer_describes_the_cluster_and_has_the_endpoint_only_with_its_kms(string mode, string root, bool hasKms, bool requiresProvider)
    {
        await using var hsms = new ScriptedHsms();
        hsms.Folder.Save(hsms.Cluster with { Mode = mode });
        hsms.Folder.AddMember();
        var hsm = hsms.Add(root);
        hsm.Report = hsm.Report with { Module = new() { Fips = new(true, true, requiresProvider) } };
        var state = hsms.Layout.Hsm(hsm.Deployed.Id);
        await File.WriteAllTextAsync(Path.Combine(state, "root.json"), """{"shares":{"set":{"id":"set"}}}""", Cancel);
        var list = hsms.Folder.List;
        list.Change(_ => [MachineFolder.Named('a')]);
        var (kms, endpoint) = (new KmsFiles(hsms.Layout), new EndpointFiles(hsms.Layout));
        Directory.CreateDirectory(kms.Folder);
        kms.Write(new KmsRecord(KmsRecord.CurrentFormat, hasKms ? hsms.Cluster.Cluster : "cluster-zzzzzzzzzzz", "kms-a"));
        endpoint.CreateFolder();
        endpoint.Write(new EndpointRecord(EndpointRecord.CurrentFormat, "127.0.0.1", 2226, "xx-west-1", PlainHttp: false));
        var token = JoinToken.Create(hsms.Cluster.Id, list.Files, _clock.Now.AddHours(1)).Text;
        var question = new JoinQuestion(token, InstalledPrograms.Version, _clock.Now, "b", "127.0.0.2", []);
        var invitation = new Invitation(hsms.Layout, list, _clock);

        var offer = await invitation.OfferAsync(question, IPAddress.Loopback, Cancel);

        Assert.Equal((root, mode == "FIPS"), (offer.RootOfTrust, offer.IsFipsMode));
        Assert.Equal(requiresProvider, offer.RequiresFipsProvider);
        Assert.Equal("""{"id":"set"}""", offer.ShareSet);
        Assert.Equal("a", Assert.Single(offer.Machines).Name);
        Assert.Equal(hasKms ? "xx-west-1" : null, offer.Endpoint?.Region);
        var taken = await Assert.ThrowsAsync<RefusalException>(() => invitation.OfferAsync(question with { Name = "a" }, IPAddress.Loopback, Cancel));
        Assert.StartsWith("The cluster already has the machine a", taken.Message);

        // These questions name no ports, so nothing connects to the address.
        var remote = question with { Address = "192.0.2.9" };
        await invitation.OfferAsync(remote, IPAddress.Parse(remote.Address), Cancel);
        await Assert.ThrowsAsync<RefusalException>(() => invitation.OfferAsync(remote, IPAddress.Loopback, Cancel));
        var atTaken = question with { Address = "127.0.0.1" };
        taken = await Assert.ThrowsAsync<RefusalException>(() => invitation.OfferAsync(atTaken, IPAddress.Loopback, Cancel));
        Assert.EndsWith("strongroom machine delete a", taken.Remedy);
    }

    [Theory]
    [InlineData(6, "z", "127.0.0.99", null)]
    [InlineData(7, "z", "127.0.0.99", "A cluster can have at most 7 machines.")]
    [InlineData(3, "b", "127.0.0.99", "The cluster already has the machine b at 127.0.0.2.")]
    [InlineData(3, "z", "127.0.0.3", "The cluster already has the machine c at 127.0.0.3.")]
    public void New_machine_needs_a_free_name_address_and_place(int count, string name, string address, string? refusal)
    {
        Machine[] machines = [.. "abcdefg".Take(count).Select(MachineFolder.Named)];

        Assert.Equal(refusal, Record.Exception(() => Invitation.RequireFreeNameAndAddress(machines, name, address))?.Message);
    }

    [Fact]
    public void Token_is_valid_until_its_expiry_and_only_for_the_identity_that_has_created_it()
    {
        var token = CreateToken();
        _clock.Advance(TimeSpan.FromSeconds(3599));
        Assert.True(Inviter.VerifyTokenIsCurrent(token));
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.False(Inviter.VerifyTokenIsCurrent(token));

        _machine.AddMember();
        Assert.Throws<RefusalException>(() => Inviter.VerifyTokenIsCurrent(token));
    }

    // The checks run in a fixed order, so a later refusal shows that the earlier checks have passed.
    [Theory]
    [InlineData(3600, null, 0, "127.0.0.2", "has expired")]
    [InlineData(0, "0.0.1", 0, "127.0.0.2", "has Strongroom 0.0.1")]
    [InlineData(0, null, 121, "127.0.0.2", "differ by 2 minutes")]
    [InlineData(0, null, -121, "127.0.0.2", "differ by 2 minutes")]
    [InlineData(0, null, 120, "nonsense", "not from nonsense")]
    [InlineData(0, null, 0, "127.0.0.2", "from 192.0.2.9, not from 127.0.0.2")]
    public async Task Offer_is_refused_when_the_new_machine_does_not_fit(int age, string? version, int skew, string address, string cause)
    {
        var token = CreateToken();
        _clock.Advance(TimeSpan.FromSeconds(age));
        var question = new JoinQuestion(token, version ?? InstalledPrograms.Version, _clock.Now.AddSeconds(skew), "b", address, []);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Inviter.OfferAsync(question, IPAddress.Parse("192.0.2.9"), Cancel));

        Assert.Contains(cause, refusal.Message);
    }

    [Fact]
    public async Task Nobody_is_invited_during_a_recovery()
    {
        var question = new JoinQuestion(CreateToken(), InstalledPrograms.Version, _clock.Now, "b", "127.0.0.2", []);
        _machine.ChangeMember(member => member with { IsRecovering = true });

        var ofToken = await Assert.ThrowsAsync<RefusalException>(() => Inviter.CreateAsync(TimeSpan.FromHours(1), Cancel));
        var ofOffer = await Assert.ThrowsAsync<RefusalException>(() => Inviter.OfferAsync(question, IPAddress.Loopback, Cancel));

        Assert.Contains("no machine can join yet", ofToken.Message);
        Assert.Equal(ofToken.Message, ofOffer.Message);
    }

    [Fact]
    public async Task Invitation_is_refused_when_this_machine_is_not_ready_within_30_seconds()
    {
        await using var hsms = new ScriptedHsms();
        hsms.Folder.AddMember();
        hsms.Add("file");

        // The list of machines is empty, so nothing connects to a port.
        var inviting = new Invitation(hsms.Layout, hsms.Folder.List, _clock).CreateAsync(TimeSpan.FromHours(1), Cancel);
        await _clock.NextWaitAsync();
        _clock.Advance(TimeSpan.FromSeconds(30));
        await _clock.NextWaitAsync();
        _clock.Advance(TimeSpan.FromSeconds(1));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => inviting.WaitAsync(Waiting.Limit, Cancel));
        Assert.StartsWith("This machine does not answer on port", refusal.Message);
        Assert.StartsWith("strongroom status", refusal.Remedy);
    }

    private string CreateToken() => JoinToken.Create(_machine.Cluster.Id, _machine.List.Files, _clock.Now.AddHours(1)).Text;
}
