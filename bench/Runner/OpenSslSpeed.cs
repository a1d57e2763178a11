using System.Diagnostics;
using System.Globalization;

namespace Strongroom.Bench;

/// <summary>Runs `openssl speed -multi 2`. The speed of a shared machine changes within seconds, so it runs before each measurement of signatures.</summary>
internal static class OpenSslSpeed
{
    /// <summary>Returns OpenSSL's signatures per second for the algorithm of a work, or 0 if the work does not sign.</summary>
    public static double For(Work work) =>
        (work.Direct ?? work).Name switch
        {
            "p256-sign" => Run("ecdsap256"),
            "rsa2048-sign" => Run("rsa2048"),
            _ => 0,
        };

    private static double Run(string algorithm)
    {
        Progress.Say($"  openssl speed -multi 2 {algorithm}");
        var start = new ProcessStartInfo("openssl", $"speed -seconds 1 -multi 2 {algorithm}") { RedirectStandardOutput = true, RedirectStandardError = true };
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        _ = errors.Result;
        // The last line has the sums of both processes: "256 bits ecdsa (nistp256) 0.0000s 0.0000s 59892.0 23112.0". The second column from
        // the right is signatures per second.
        var line = output.Split('\n', StringSplitOptions.RemoveEmptyEntries)[^1];
        var columns = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return double.Parse(columns[^2], CultureInfo.InvariantCulture);
    }
}
