// Package bandwidth implements send-side congestion control for one subscriber: one budget for audio and video
// ([Downlink]), bandwidth estimation ([Estimator]), layer allocation ([Allocator]) and pacing ([Pacer]). It has no
// sockets or goroutines and takes the time as an argument, so it can be tested on simulated links.
//
//	sent packets, feedback ──► Downlink ──AudioPlan──► redundancy, speakers
//	                            ▲ │ └──VideoBudget──► Allocator ──► layer per video
//	              Wanted ───────┘ └─VideoBudget, Probe─► Pacer ──► packet send times, padding
//
// Audio is never paced, and video gets the estimate less what audio needs. Under congestion video goes first, then
// redundancy, then the quietest speakers (audio_policy.go).
//
// The estimate is the minimum of a delay-based and a loss-based controller. The delay-based one is Google Congestion
// Control (draft-ietf-rmcat-gcc-02) with the trendline filter that browsers have since adopted: when delay grows, it
// backs off below the acked rate before packets are lost. The loss-based one (loss.go) fits a model to the last few
// seconds to separate congestion loss from inherent loss, as on wireless links, where backing off does not help. Jitter
// is measured and subtracted from the queuing delay (jitter.go).
//
// Both take half a second to follow a link that suddenly narrows. Video therefore stops as soon as one report shows
// that the link has much left to deliver, until that has drained (overload.go).
//
// The server is application-limited by what cameras produce, so only probes (short bursts at a higher rate) can show
// that a higher layer would fit.
//
// Pacing protects a slow link. Where packet dispersion shows a much faster one (burst.go), whole frames pass at once.
//
// pion/interceptor/pkg/gcc is not used because it collapses to 100 kbit/s at 10% random loss, grows without bound while
// application-limited, does not probe, and reads the wall clock on its own goroutines, which rules out simulation.
package bandwidth
