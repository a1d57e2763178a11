using System.Globalization;
using Strongroom.Deployment;

namespace Strongroom.WebConsole.Logins;

/// <summary>Addresses that log a user in once. Each is a file in DIR/console/addresses, named by the hash of its code.</summary>
public sealed class LoginAddresses(ConsoleFiles files, TimeProvider time)
{
    public const int ValidMinutes = 10;

    private readonly string _folder = Path.Combine(files.Folder, "addresses");

    public Uri Create(ConsoleSettings settings, string userId)
    {
        Directory.CreateDirectory(_folder, PrivateFile.OwnerOnlyDirectory);
        Delete(file => File.GetLastWriteTimeUtc(file) < DateTime.UtcNow.AddDays(-1));
        var code = Secrets.New();
        PrivateFile.Write(Path.Combine(_folder, Secrets.Hash(code)), $"{userId} {time.GetUtcNow().ToUnixTimeSeconds()}");
        return new Uri(settings.PublicAddress, $"login/once?code={code}");
    }

    /// <summary>Makes all unused addresses of a user invalid.</summary>
    public void Revoke(string userId) => Delete(file => File.ReadAllText(file).StartsWith(userId + " ", StringComparison.Ordinal));

    /// <summary>Returns the id of the user, or null if the code is unknown, used or expired.</summary>
    internal string? Find(string code) => Read(code, File.ReadAllText);

    /// <summary>Like <see cref="Find"/>, but uses the code up.</summary>
    internal string? Use(string code) => Read(code, file =>
        {
            // Only one of several requests can rename the file.
            var taken = Path.Combine(_folder, Secrets.New());
            File.Move(file, taken, overwrite: true);
            var content = File.ReadAllText(taken);
            File.Delete(taken);
            return content;
        });

    private string? Read(string code, Func<string, string> read)
    {
        try
        {
            var content = read(Path.Combine(_folder, Secrets.Hash(code)));
            return
                content.Split(' ') is [var user, var made]
                && long.TryParse(made, CultureInfo.InvariantCulture, out var seconds)
                && Math.Abs(time.GetUtcNow().ToUnixTimeSeconds() - seconds) < ValidMinutes * 60
                ? user
                : null;
        }
        catch (Exception unknown) when (unknown is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    private void Delete(Func<string, bool> isMeant)
    {
        foreach (var file in Directory.Exists(_folder) ? Directory.GetFiles(_folder) : [])
        {
            try
            {
                if (isMeant(file))
                {
                    File.Delete(file);
                }
            }
            catch (FileNotFoundException)
            {
                // The address has just been used.
            }
        }
    }
}
