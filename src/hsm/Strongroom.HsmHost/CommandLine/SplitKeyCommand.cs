using System.Globalization;
using System.Security.Cryptography;
using Strongroom.Files;
using Strongroom.HsmHost.RootsOfTrust.Shares;

namespace Strongroom.HsmHost.CommandLine;

/// <summary>strongroom-hsm create-shares: the share ceremony. It needs no running HSM, so it can be held on a machine without a network.</summary>
internal static class SplitKeyCommand
{
    public static int Run(Arguments arguments)
    {
        var holders = arguments["--holders"].Split(',', StringSplitOptions.TrimEntries).Select(ParseHolder).ToArray();
        var differentNames = holders.DistinctBy(holder => holder.Name, StringComparer.OrdinalIgnoreCase).Count();
        if (holders.Length > ShareSet.MaxHolders || differentNames < holders.Length)
        {
            throw new ShareException($"--holders takes up to {ShareSet.MaxHolders} different names");
        }

        var holderKeys = holders.Select(holder => holder.Card?.Sha256 ?? holder.Protection).Where(key => key is not (null or ShareFiles.ByPassword));
        if (holderKeys.GroupBy(key => key).Any(sameKeys => sameKeys.Count() > 1))
        {
            throw new ShareException("two holders have the same age key or card, so one person would have two shares. Give each holder their own key");
        }

        if (!int.TryParse(arguments["--threshold"], CultureInfo.InvariantCulture, out var threshold) || threshold < 1 || threshold > holders.Length)
        {
            throw new ShareException($"--threshold must be a number from 1 to {holders.Length}, the number of holders");
        }

        var folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(arguments["--out"]));
        if (Path.Exists(folder))
        {
            throw new ShareException($"{folder} exists already. Choose a new folder, so that no share is overwritten");
        }

        SecretArena.Initialize();
        SelfTests.Run();
        var (shareSet, shares) = ShareSet.Generate([.. holders.Select(holder => holder.Name)], threshold);
        try
        {
            Verify(shareSet, shares);
            Write(folder, shareSet, shares.Zip(holders));
        }
        finally
        {
            Array.ForEach(shares, share => share.Dispose());
        }

        foreach (var holder in holders.Where(holder => holder.Card is not null))
        {
            Console.Error.WriteLine(
                $"the card of {holder.Name} is not tested. It must decrypt RSA-OAEP, which OpenPGP cards can't. Try it before you use this set"
            );
        }

        Console.Error.WriteLine($"created {shareSet.Summary} in {folder}");
        return 0;
    }

    private static Holder ParseHolder(string text)
    {
        var parts = text.Split('=', 2);
        var name = parts[0];
        if (!ShareHolder.IsName(name))
        {
            throw new ShareException($"'{name}' is not a holder's name. Use up to 32 letters, digits, dots, hyphens and underscores");
        }

        return parts.ElementAtOrDefault(1) switch
        {
            null => new(name),
            var key when key.StartsWith(CardKey.Prefix, StringComparison.Ordinal) => new(name, Card: CardKey.Read(name, key[CardKey.Prefix.Length..])),
            ShareFiles.ByPassword => new(name, ShareFiles.ByPassword),
            var key when key.StartsWith("age1", StringComparison.Ordinal) && key.All(char.IsAsciiLetterOrDigit) => new(name, key),
            _ => throw new ShareException(
                $"the protection of {name} is unknown. Write {name}=password, {name}=card:FILE with the public key of a smart card, or {name}=age1… with a public key of age"
            ),
        };
    }

    // Checks that each share helps to open a trial key. That key belongs to no HSM, so the HSM id is empty.
    private static void Verify(ShareSet set, Share[] shares)
    {
        using var trial = RootKey.Generate(hsm: "");
        var slot = ShareSlot.Seal(set, trial, hsm: "");
        for (var first = 0; first < shares.Length; first++)
        {
            var consecutive = shares.Concat(shares).Skip(first).Take(set.Threshold); // Wraps around at the end.
            using var combined = Shamir.Combine([.. consecutive]);
            using var opened = slot.TryOpen(combined.Span, hsm: "") ?? throw new StateException("libgfshare made shares that do not work. Install it again");
        }
    }

    // The folder gets its name only when it is complete, so that nobody uses a set of which some shares were never written.
    private static void Write(string folder, ShareSet set, IEnumerable<(Share Share, Holder Holder)> shares)
    {
        var draft = $"{folder}.unfinished-{RandomNumberGenerator.GetHexString(8, lowercase: true)}";
        try
        {
            Directory.CreateDirectory(draft, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            var files = new ShareFiles(draft, set, TimeProvider.System.GetUtcNow());
            foreach (var (share, holder) in shares)
            {
                if (holder.Card is { } card)
                {
                    files.Write(share, card);
                }
                else
                {
                    files.Write(share, holder.Protection);
                }
            }

            files.Finish();
            Directory.Move(draft, folder);
            DiskSync.DirectoryOf(folder);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StateException($"{folder} can't be written: {e.Message}", e);
        }
        finally
        {
            if (Directory.Exists(draft))
            {
                Directory.Delete(draft, recursive: true);
            }
        }
    }

    private sealed record Holder(string Name, string? Protection = null, CardKey? Card = null);
}
