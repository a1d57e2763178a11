using System.Globalization;
using System.Text;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Logging;

/// <summary>
/// A log file to which several processes write at the same time. Old files are named in the same way as those of the PKCS#11 library
/// (native/pkcs11/base/log.h).
/// </summary>
internal static class LogFile
{
    /// <summary>Adds a line. If the last line is from an earlier hour, day or week, a new file is started.</summary>
    /// <exception cref="IOException">The file can't be written.</exception>
    /// <exception cref="UnauthorizedAccessException">The file can't be written.</exception>
    public static void Append(string path, LogInterval interval, string line, DateTime now)
    {
        if (interval != LogInterval.Never && new FileInfo(path) is { Exists: true, Length: > 0 } file)
        {
            var oldPeriod = StartOfPeriod(interval, file.LastWriteTimeUtc);
            if (oldPeriod != StartOfPeriod(interval, now))
            {
                var dateFormat = interval == LogInterval.Hourly ? "yyyy-MM-dd-HH" : "yyyy-MM-dd";
                Rename(path, $"{path}.{oldPeriod.ToString(dateFormat, CultureInfo.InvariantCulture)}");
            }
        }

        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        using var stream = PrivateFiles.Open(
            path,
            new FileStreamOptions
            {
                Mode = FileMode.Append,
                Access = FileAccess.Write,
                Share = FileShare.ReadWrite,
                BufferSize = 0,
            },
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead
        );
        stream.Write(Encoding.UTF8.GetBytes(line + "\n"));
    }

    // Returns the beginning of the hour, day or week that contains the time. Weeks begin on Monday.
    private static DateTime StartOfPeriod(LogInterval interval, DateTime time)
    {
        var daysSinceMonday = (time.DayOfWeek - DayOfWeek.Monday + 7) % 7;
        return interval switch
        {
            LogInterval.Hourly => time.Date.AddHours(time.Hour),
            LogInterval.Weekly => time.Date.AddDays(-daysSinceMonday),
            _ => time.Date,
        };
    }

    private static void Rename(string path, string archivePath)
    {
        try
        {
            File.Move(path, archivePath, overwrite: false);
        }
        catch (IOException)
        {
            // Another process has already renamed the file.
        }
    }
}
