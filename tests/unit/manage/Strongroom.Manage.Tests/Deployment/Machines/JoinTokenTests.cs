using System.Net;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Joining;

namespace Strongroom.Manage.Tests.Deployment.Machines;

public sealed class JoinTokenTests : IDisposable
{
    private static readonly DateTimeOffset Expires = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly TemporaryDirectory _folder = new();
    private readonly ClusterId _cluster = ClusterId.New();
    private readonly MemberFiles _files;
    private readonly JoinToken _token;

    public JoinTokenTests()
    {
        _files = new(new Layout(_folder.Path), _cluster);
        _files.CreateIdentity("a", IPAddress.Loopback);
        _token = JoinToken.Create(_cluster, _files, Expires);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Parse_returns_the_cluster_the_expiry_and_the_pin()
    {
        var parsed = JoinToken.Parse(_token.Text);
        Assert.Equal((_cluster, Expires), (parsed.Cluster, parsed.Expires));
        Assert.Equal(MachinePort.PinOf(File.ReadAllText(_files.Certificate))[..20], parsed.Pin);
        Assert.True(parsed.IsIssuedFor(_cluster, _files));
        Assert.DoesNotContain(_token.Text[^20..], parsed.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Token_is_not_valid_for_another_cluster_or_identity()
    {
        Assert.False(_token.IsIssuedFor(ClusterId.New(), _files));
        _files.CreateIdentity("a", IPAddress.Loopback);
        Assert.False(_token.IsIssuedFor(_cluster, _files));
    }

    [Fact]
    public void Token_cannot_be_created_with_only_the_public_certificate()
    {
        var (otherKey, _) = MemberFiles.GenerateIdentity("a", IPAddress.Loopback);
        File.WriteAllText(_files.Key, otherKey);

        Assert.False(_token.IsIssuedFor(_cluster, _files));
    }

    [Fact]
    public void Token_with_any_changed_character_is_refused()
    {
        foreach (var (at, other) in Enumerable.Range(0, _token.Text.Length).SelectMany(at => "bB_ =é".Select(other => (at, other))))
        {
            var text = $"{_token.Text[..at]}{other}{_token.Text[(at + 1)..]}";
            JoinToken? parsed = null;
            Assert.True(Record.Exception(() => parsed = JoinToken.Parse(text)) is null or RefusalException, text);
            Assert.Equal(text == _token.Text, parsed?.IsIssuedFor(_cluster, _files) ?? false);
        }
    }

    [Fact]
    public void Parse_refuses_a_truncated_or_extended_token() =>
        Assert.All(Enumerable.Range(0, _token.Text.Length).Select(length => _token.Text[..length]).Append(_token.Text + "A"), text =>
            Assert.Throws<RefusalException>(() => JoinToken.Parse(text))
        );
}
