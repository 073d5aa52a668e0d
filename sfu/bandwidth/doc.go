// Package bandwidth implements send-side congestion control for one subscriber's video: bandwidth estimation
// ([Estimator]), layer allocation ([Allocator]) and pacing ([Pacer]). It has no sockets or goroutines and takes the
// time as an argument, so it can be tested on simulated links.
//
//	Sent, Feedback ──► Estimator ──Rate──► Allocator ──► layer per video
//	                     ▲ │ └─Rate──► Pacer ──► packet send times
//	       Wanted ───────┘ └──Probe────► Pacer ──► probe padding
//
// Audio is unpaced and has no transport-wide sequence numbers, so the estimate is the bandwidth left after audio. A
// video that does not fit is paused.
//
// The estimate is the minimum of a delay-based and a loss-based controller. The delay-based one is Google Congestion
// Control (draft-ietf-rmcat-gcc-02) with the trendline filter that browsers have since adopted: when delay grows, it
// backs off below the acked rate before packets are lost. The loss-based one (loss.go) fits a model to the last few
// seconds to separate congestion loss from inherent loss, as on wireless links, where backing off does not help.
//
// The server is application-limited by what cameras produce, so only probes (short bursts at a higher rate) can show
// that a higher layer would fit.
//
// Pacing protects a slow link. Where packet dispersion shows a much faster one (burst.go), whole frames pass at once.
//
// pion/interceptor/pkg/gcc is not used because it collapses to 100 kbit/s at 10% random loss, grows without bound while
// application-limited, does not probe, and reads the wall clock on its own goroutines, which rules out simulation.
package bandwidth
