using Strongroom.Deployment.Clusters.Users;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Users;

public sealed class RandomPasswordTests
{
    [Fact]
    public void Passwords_differ_and_have_16_of_56_characters()
    {
        string[] passwords = [.. Enumerable.Range(0, 200).Select(_ => RandomPassword.Generate())];

        Assert.Distinct(passwords);
        Assert.All(passwords, password => Assert.Matches("^[a-zA-Z2-9]{16}$", password));
        Assert.Equal(56, string.Concat(passwords).Distinct().Count());
    }
}
