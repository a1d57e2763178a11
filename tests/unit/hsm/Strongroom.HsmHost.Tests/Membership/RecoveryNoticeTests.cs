using Strongroom.Wire;

namespace Strongroom.HsmHost.Membership;

public sealed class RecoveryNoticeTests
{
    // A client whose ticket lacks the notice does not stop a lost HSM that has returned.
    [Fact]
    public void Source_adds_the_notice_to_every_reply_with_a_ticket()
    {
        var folder = Path.Combine(Repository.Folder, "src", "hsm", "Strongroom.HsmHost");
        var source = string.Concat(Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories).Select(File.ReadAllText));
        var replies = typeof(LoginReply)
            .Assembly.GetExportedTypes()
            .Where(type => type.Name.EndsWith("Reply", StringComparison.Ordinal) && type.GetProperty(nameof(LoginReply.Ticket)) is not null)
            .ToArray();

        Assert.Contains(typeof(LoginWithMfaReply), replies);
        foreach (var reply in replies)
        {
            var tickets = source.Split($"new {reply.Name}(").Skip(1).Select(arguments => arguments.Split(',', 2)[0]).ToArray();
            Assert.True(tickets.Length > 0, $"no code was found that creates a {reply.Name}");
            Assert.All(tickets, ticket => Assert.Contains(".Recovery.AddTo(", ticket, StringComparison.Ordinal));
        }
    }
}
