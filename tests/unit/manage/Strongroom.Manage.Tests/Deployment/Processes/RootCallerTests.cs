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
}
