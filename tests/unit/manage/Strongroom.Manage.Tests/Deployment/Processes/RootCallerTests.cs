using System.Diagnostics;
using Strongroom.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class RootCallerTests
{
    [Fact]
    public async Task Each_request_gets_its_own_answer_and_the_exit_code_is_passed_on()
    {
        const string Script = $$"""
            read -r requests answers <<<"${{RootCaller.Variable}}"
            ask() { printf "$1" >&"$requests"; head -c 1 <&"$answers" | od -An -tu1; }
            exit $((100 + 10 * $(ask s) + $(ask e)))
            """;
        List<RootRequest> requests = [];

        var running = RootCaller.RunAsync(new ProcessStartInfo("/bin/bash", ["-c", Script]), AnswerAsync);

        Assert.Equal(110, await running.WaitAsync(Waiting.Limit, TestContext.Current.CancellationToken));
        Assert.Equal([RootRequest.StartService, RootRequest.RestartEtcd], requests);

        Task<bool> AnswerAsync(RootRequest request)
        {
            requests.Add(request);
            return Task.FromResult(request == RootRequest.StartService);
        }
    }

    [Fact]
    public async Task Command_ends_even_when_one_of_its_children_keeps_the_pipes_open()
    {
        // The child ends when the pipe for answers is closed.
        const string Script = $$"""
            read -r requests answers <<<"${{RootCaller.Variable}}"
            read -r <&"$answers" &
            exit 3
            """;

        var start = new ProcessStartInfo("/bin/bash", ["-c", Script]);
        var running = RootCaller.RunAsync(start, _ => Task.FromResult(true));

        Assert.Equal(3, await running.WaitAsync(Waiting.Limit, TestContext.Current.CancellationToken));
    }
}
